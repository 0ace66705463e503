// The messages of proto/quorate.proto, in protobuf's JSON mapping.

package main

import (
	"encoding/base64"
	"encoding/json"
)

var versionEncoding = base64.RawURLEncoding

type object = map[string]any

func grpcRequest(q request) object {
	message := object{"key": []byte(q.Key)}
	suffix := ""
	if q.If.Form == explicit {
		suffix = "_if"
	}
	switch q.Kind {
	case get:
		message["get"] = object{}
	case put, putIf:
		message["put"+suffix] = object{"value": []byte(q.Value)}
	case remove, removeIf:
		message["delete"+suffix] = object{}
	case increment:
		message["increment"] = object{"by": q.By}
	}
	if q.Kind == putIf || q.Kind == removeIf {
		// The mapping accepts bytes in the URL-safe base64 of HTTP's versions.
		message["context"] = q.If.Version
	}
	return message
}

// A session with one request in flight gets batches of one reply.
func classifyBatch(k kind, tag uint64, message []byte) reply {
	var batch struct{ Replies []json.RawMessage }
	var only struct {
		Tag uint64 `json:",string"`
	}
	if json.Unmarshal(message, &batch) != nil || len(batch.Replies) != 1 ||
		json.Unmarshal(batch.Replies[0], &only) != nil || only.Tag != tag {
		return failed(undocumented, string(message))
	}
	return classifyGRPC(k, batch.Replies[0])
}

func classifyGRPC(k kind, message []byte) reply {
	var r struct {
		Answer *struct {
			Values  []struct{ Value []byte }
			Context []byte
		}
		Written *struct{ Context []byte }
		Failure *struct {
			Kind      string
			MaybeDone bool
		}
	}
	switch err := json.Unmarshal(message, &r); {
	case err != nil:
	case r.Answer != nil && k == get && len(r.Answer.Values) == 0:
		return absent()
	case r.Answer != nil && k == get && len(r.Answer.Values) == 1:
		version := versionEncoding.EncodeToString(r.Answer.Context)
		return found(string(r.Answer.Values[0].Value), version)
	case r.Written != nil && (k == remove || k == removeIf):
		return reply{Outcome: done}
	case r.Written != nil && k != get:
		return reply{Outcome: done, Version: versionEncoding.EncodeToString(r.Written.Context)}
	case r.Failure == nil || r.Failure.Kind == "":
	case r.Failure.MaybeDone:
		return failed(unknown, string(message))
	case r.Failure.Kind == "OTHER_VERSION":
		return reply{Outcome: mismatch}
	default:
		return failed(notDone, string(message))
	}
	return failed(undocumented, string(message))
}
