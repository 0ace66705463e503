// The HTTP client, as docs/store/http.md describes the API.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
)

type httpClient struct {
	address string
	// It repeats only a GET, or a request of which it has sent no byte.
	transport *http.Transport
}

func connectHTTP(_ context.Context, n *node) (client, error) {
	return &httpClient{n.http, &http.Transport{}}, nil
}

func (c *httpClient) close() { c.transport.CloseIdleConnections() }

func (c *httpClient) send(ctx context.Context, q request) reply {
	method, url, body := http.MethodGet, "http://"+c.address+"/v1/kv/"+q.Key, ""
	switch q.Kind {
	case get:
		url += "?raw"
	case put, putIf:
		method, body = http.MethodPut, q.Value
	case remove, removeIf:
		method = http.MethodDelete
	case increment:
		method, url, body = http.MethodPost, url+"/increment", fmt.Sprintf(`{"by": %d}`, q.By)
	}
	message, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return failed(undocumented, err)
	}
	if q.If.Form == anyVersion {
		message.Header.Set("If-Match", "*")
	} else if q.If.Form == listed {
		message.Header.Set("If-Match", `"AAAA", "`+q.If.Version+`"`)
	} else if q.If.Version != "" {
		message.Header.Set("If-Match", `"`+q.If.Version+`"`)
	} else if q.Kind == putIf || q.Kind == removeIf {
		message.Header.Set("If-None-Match", "*")
	}
	response, err := c.transport.RoundTrip(message)
	if err != nil {
		return failed(unknown, err)
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return failed(unknown, err)
	}
	return classifyHTTP(q.Kind, response.StatusCode, response.Header.Get("ETag"), content)
}

func classifyHTTP(k kind, status int, etag string, body []byte) reply {
	version, deletes := strings.Trim(etag, `"`), k == remove || k == removeIf
	switch {
	case status == http.StatusOK && k == get:
		return found(string(body), version)
	case status == http.StatusOK && !deletes:
		return reply{Outcome: done, Version: version}
	case status == http.StatusNoContent && deletes:
		return reply{Outcome: done}
	case status == http.StatusNotFound && k == get:
		return absent()
	}
	if values := siblingsIn(body); status == http.StatusMultipleChoices && k == get && len(values) > 1 {
		return found(joined(values), version)
	}
	var problem struct{ Outcome string }
	detail := fmt.Sprintf("%d %s", status, body)
	if status < http.StatusBadRequest || json.Unmarshal(body, &problem) != nil {
		return failed(undocumented, detail)
	}
	switch {
	case problem.Outcome == "unknown":
		return failed(unknown, detail)
	case problem.Outcome != "not_done":
		return failed(undocumented, detail)
	case status == http.StatusPreconditionFailed:
		return reply{Outcome: mismatch}
	}
	return failed(notDone, detail)
}

func siblingsIn(body []byte) (values []string) {
	var answer struct{ Siblings []struct{ Value string } }
	if json.Unmarshal(body, &answer) != nil {
		return nil
	}
	for _, it := range answer.Siblings {
		values = append(values, it.Value)
	}
	return values
}
