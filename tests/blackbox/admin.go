// What an operator asks of a node over HTTP: probes, metrics and injected faults.

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

var operator = http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: hangLimit}

func (n *node) ask(ctx context.Context, method, path string, body []byte) (string, error) {
	message, err := http.NewRequestWithContext(ctx, method, "http://"+n.http+path, bytes.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := operator.Do(message)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s %s on %v: %s: %s", method, path, n, response.Status, content)
	}
	return string(content), err
}

// await waits for the probe "live" or "ready".
func (n *node) await(ctx context.Context, probe string) error {
	return until(ctx, func() error {
		_, err := n.ask(ctx, http.MethodGet, "/health/"+probe, nil)
		return err
	})
}

// awaitFeatures waits for a new cluster's first agreement, from which on it guards its disks.
func (n *node) awaitFeatures(ctx context.Context) error {
	return until(ctx, func() error {
		var status struct{ Features []string }
		page, err := n.ask(ctx, http.MethodGet, "/v1/status", nil)
		if err == nil {
			err = json.Unmarshal([]byte(page), &status)
		}
		if err == nil && len(status.Features) == 0 {
			err = fmt.Errorf("%v has no active feature", n)
		}
		return err
	})
}

// metric reads one series, given with its labels.
func (n *node) metric(ctx context.Context, series string) (float64, error) {
	page, err := n.ask(ctx, http.MethodGet, "/metrics", nil)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(page) {
		if value, ok := strings.CutPrefix(line, series+" "); ok {
			return strconv.ParseFloat(strings.TrimSpace(value), 64)
		}
	}
	return 0, fmt.Errorf("%v has no metric %s", n, series)
}

// The body of PUT /v1/faults; see docs/testbed/faults.md.
type conditions struct {
	Links []link `json:"links,omitempty"`
	Disk  object `json:"disk,omitempty"`
	Clock object `json:"clock,omitempty"`
}

type link struct {
	To   int    `json:"to"`
	Link object `json:"link"`
}

// inject replaces the node's faults.
func (n *node) inject(ctx context.Context, c conditions) error {
	body, err := json.Marshal(object{"lease_ms": hangLimit.Milliseconds(), "conditions": c})
	if err == nil {
		_, err = n.ask(ctx, http.MethodPut, "/v1/faults", body)
	}
	return err
}
