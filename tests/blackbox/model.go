// The sequential specification of one key.

package main

import (
	"strconv"

	"github.com/anishathalye/porcupine"
)

type register struct {
	present bool
	value   string
	// Empty until a reply reveals it. Redis never does, nor does a write with an unknown outcome.
	version string
}

// Clients use only versions from replies that came before their call. Those replies are earlier
// in every linearization, so a version that is still unrevealed equals none of them.
func (r register) meets(c condition) bool {
	switch {
	case c.Form == anyVersion:
		return r.present
	case c.Version != "":
		return r.version == c.Version
	case c.Value != "":
		return r.value == c.Value
	}
	return !r.present
}

// step returns whether the register can give this reply, and its next state. A write without an
// answer is applied here; the checker can place it after all others, where nobody sees it.
func (r register) step(q request, a reply) (bool, register) {
	if (q.Kind == putIf || q.Kind == removeIf) && !r.meets(q.If) {
		return a.Outcome != done, r
	}
	if q.Kind == update && a.Replaced != r.value {
		return a.Outcome != done, r
	}
	if a.Outcome == mismatch || a.Found != nil && *a.Found != r.present {
		return false, r
	}
	next := r
	switch q.Kind {
	case take:
		return a.Value == nil || *a.Value == r.value, register{}
	case put, putIf, update:
		next = register{present: true, value: q.Value}
	case remove, removeIf:
		next = register{}
	case increment:
		// All values are numbers, and an absent key counts as 0.
		number, _ := strconv.ParseInt(r.value, 10, 64)
		next = register{present: true, value: strconv.FormatInt(number+q.By, 10)}
	}
	if a.Value != nil && *a.Value != next.value {
		return false, r
	}
	if a.Version == "" || !next.present {
		return true, next
	}
	if q.Kind == get {
		next.version = a.Version
		return r.version == "" || r.version == a.Version, next
	}
	next.version = a.Version
	return r.version != a.Version, next
}

var model = porcupine.Model{
	Init: func() any { return register{} },
	Step: func(state, input, output any) (bool, any) {
		return state.(register).step(input.(request), output.(reply))
	},
	DescribeOperation: func(input, output any) string {
		return describe(input.(request), output.(reply))
	},
	DescribeState: func(state any) string {
		if r := state.(register); r.present {
			return r.value + " " + r.version
		}
		return "absent"
	},
}
