// Hands the history to Porcupine, one key at a time.

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// forChecker leaves out what had no effect and showed nothing. A write with an unknown outcome
// returns after everything else.
func forChecker(history []operation) []porcupine.Operation {
	var end time.Duration
	for _, it := range history {
		end = max(end, it.Return+1)
	}
	var operations []porcupine.Operation
	for _, it := range history {
		if !it.Reply.Outcome.isAnswer() {
			if it.Request.Kind == get || it.Reply.Outcome == notDone {
				continue
			}
			it.Return = end
		}
		operations = append(operations, porcupine.Operation{
			// Each has a row of its own in the picture, since open operations overlap later ones.
			ClientId: len(operations),
			Input:    it.Request,
			Output:   it.Reply,
			Call:     int64(it.Call),
			Return:   int64(it.Return),
			Metadata: fmt.Sprintf("%s through n%d %s", it.Interface, it.Node, it.Reply.Version),
		})
	}
	return operations
}

func byKey(history []operation) map[string][]operation {
	keys := map[string][]operation{}
	for _, it := range history {
		keys[it.Request.Key] = append(keys[it.Request.Key], it)
	}
	return keys
}

type verdict struct {
	violated []string
	// The keys on which the checker ran out of time.
	unjudged []string
	slowest  time.Duration
}

func check(ctx context.Context, keys map[string][]operation, timeout time.Duration) verdict {
	var v verdict
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		result, start := porcupine.Unknown, time.Now()
		if ctx.Err() == nil {
			result = porcupine.CheckOperationsTimeout(modelOf(key), forChecker(keys[key]), timeout)
		}
		v.slowest = max(v.slowest, time.Since(start))
		if result == porcupine.Illegal {
			v.violated = append(v.violated, key)
		} else if result != porcupine.Ok {
			v.unjudged = append(v.unjudged, key)
		}
	}
	return v
}
