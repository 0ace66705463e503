// What a client asks and what it learns, in terms that all three interfaces share.

package main

import (
	"cmp"
	"fmt"
	"time"
)

type kind string

const (
	get       kind = "get"
	put       kind = "put"
	remove    kind = "delete"
	putIf     kind = "put-if"
	removeIf  kind = "delete-if"
	increment kind = "increment"
	// A delete that returns the value.
	take kind = "take"
	// A put whose reply says what its client had read.
	update kind = "update"
)

// How a condition on a version is sent, if not in the plainest way.
type form string

const (
	// Among other versions.
	listed form = "listed"
	// Any version will do.
	anyVersion form = "any"
	// In the operation of gRPC that only linearizable keys accept.
	explicit form = "explicit"
)

// A condition names a version or a value. If it names neither, the key must be absent.
type condition struct {
	Version string `json:"version,omitempty"`
	Value   string `json:"value,omitempty"`
	Form    form   `json:"form,omitempty"`
}

type request struct {
	Kind  kind      `json:"kind"`
	Key   string    `json:"key"`
	Value string    `json:"value,omitempty"`
	By    int64     `json:"by,omitempty"`
	If    condition `json:"if,omitzero"`
}

type outcome string

const (
	done outcome = "done"
	// The condition did not hold. The write is not done, and says something about the key.
	mismatch outcome = "mismatch"
	notDone  outcome = "not done"
	unknown  outcome = "unknown"
	// The manual describes no such reply. It counts as unknown, and fails the run.
	undocumented outcome = "undocumented"
)

func (o outcome) isAnswer() bool { return o == done || o == mismatch }

// A reply has only the fields that its interface reports.
type reply struct {
	Outcome outcome `json:"outcome"`
	// Whether a get or a delete found a value.
	Found *bool `json:"found,omitempty"`
	// What a get or a take read, or the sum of an increment.
	Value *string `json:"value,omitempty"`
	// The values from which an update made its own.
	Replaced string `json:"replaced,omitempty"`
	// Of the value that was read or written, in the form that HTTP uses.
	Version string `json:"version,omitempty"`
	// For people; no decision depends on it.
	Detail string `json:"detail,omitempty"`
}

func absent() reply { return reply{Outcome: done, Found: new(false)} }

func found(value, version string) reply {
	return reply{Outcome: done, Found: new(true), Value: &value, Version: version}
}

func failed(o outcome, detail any) reply { return reply{Outcome: o, Detail: fmt.Sprint(detail)} }

// An operation is one entry of the history. Times count from the start of the run.
type operation struct {
	Client    int           `json:"client"`
	Interface string        `json:"interface"`
	Node      int           `json:"node"`
	Call      time.Duration `json:"call_ns"`
	Return    time.Duration `json:"return_ns"`
	Request   request       `json:"request"`
	Reply     reply         `json:"reply"`
}

func describe(q request, r reply) string {
	text := string(q.Kind)
	switch q.Kind {
	case put, putIf:
		text += " " + q.Value
	case update:
		text += " " + r.Replaced + " to " + q.Value
	case increment:
		text += fmt.Sprint(" by ", q.By)
	}
	if q.Kind == putIf || q.Kind == removeIf {
		if q.If == (condition{}) {
			text += " (absent)"
		} else {
			text += " (" + cmp.Or(q.If.Version, q.If.Value) + ")"
		}
	}
	switch {
	case r.Value != nil:
		return text + ": " + *r.Value
	case r.Found != nil && !*r.Found:
		return text + ": absent"
	}
	return text + ": " + string(r.Outcome)
}
