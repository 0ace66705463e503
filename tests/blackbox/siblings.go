// The sequential specification of a key that keeps concurrent writes: a write replaces the values
// that it has seen, and no others.

package main

import (
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"
)

// joined is how states and replies show several values.
func joined(values []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(values))), " ")
}

func stepSiblings(state string, q request, a reply) (bool, string) {
	if q.Kind == get {
		return a.Value == nil && state == "" || a.Value != nil && *a.Value == state, state
	}
	seen := strings.Fields(q.If.Value + " " + a.Replaced)
	isSeen := func(value string) bool { return slices.Contains(seen, value) }
	kept := slices.DeleteFunc(strings.Fields(state), isSeen)
	return a.Outcome != mismatch, joined(append(kept, strings.Fields(q.Value)...))
}

var siblingsModel = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		return stepSiblings(state.(string), input.(request), output.(reply))
	},
	DescribeOperation: model.DescribeOperation,
}

func modelOf(key string) porcupine.Model {
	if strings.HasPrefix(key, mergingPrefix) {
		return siblingsModel
	}
	return model
}
