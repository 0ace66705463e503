// Races, without faults: one client on each node sends a conditional write for the same key at the
// same moment. On every kind of key, each must be refused or right.

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"text/tabwriter"
)

const (
	roundsPerRace = 10
	// In the default keyspace, which has `lww`.
	ordinaryPrefix = "lww:"
	siblingsPrefix = "vc:"
	// Keys whose races may leave siblings. They have their own model.
	mergingPrefix = siblingsPrefix + "merging:"
	firstValue    = "1"
)

type race struct {
	name, api string
	// The contenders take these in turn.
	kinds []kind
	// Made from the version of the first value. Nil: the key has no value.
	condition func(version string) condition
	// Whether a key with siblings accepts it.
	merges bool
}

func byVersion(f form) func(string) condition {
	return func(version string) condition { return condition{version, firstValue, f} }
}

func byValue(string) condition { return condition{Value: firstValue} }

var (
	putsAndDeletes = []kind{putIf, putIf, removeIf}
	races          = []race{
		{"If-Match", "http", putsAndDeletes, byVersion(""), true},
		{"If-Match list", "http", putsAndDeletes, byVersion(listed), false},
		{"If-Match *", "http", []kind{removeIf}, byVersion(anyVersion), false},
		{"If-None-Match *", "http", []kind{putIf}, nil, false},
		{"put_if, delete_if", "grpc-call", putsAndDeletes, byVersion(explicit), false},
		{"SET NX", "redis", []kind{putIf}, nil, false},
		{"SET IFEQ, DELIFEQ", "redis", putsAndDeletes, byValue, false},
		{"DEL", "redis", []kind{remove}, byValue, false},
		{"GETDEL", "redis", []kind{take}, byValue, false},
	}
	updateRace = race{"update", pythonInterface, []kind{update}, byValue, true}
)

// runRaces returns an error if a race never succeeds on keys that must accept it.
func runRaces(ctx context.Context, o options, c *cluster, w *workload) (err error) {
	all := races
	if o.python != "" {
		all = append(slices.Clone(races), updateRace)
		if err := w.connectPython(ctx, c, o.python); err != nil {
			return err
		}
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	defer table.Flush()
	fmt.Fprintln(table, "race\tkeys\tdone\tmismatch\tnot done\tunknown")
	for i, r := range all {
		for _, prefix := range []string{linearizablePrefix, ordinaryPrefix, siblingsPrefix} {
			if prefix == siblingsPrefix && r.merges {
				prefix = mergingPrefix
			}
			n := map[outcome]int{}
			for round := range roundsPerRace {
				replies, failure := w.race(ctx, c, r, fmt.Sprintf("%s%d-%d", prefix, i, round))
				if failure != nil {
					return failure
				}
				for _, it := range replies {
					n[it.Outcome]++
				}
			}
			fmt.Fprintf(table, "%s\t%s\t%d\t%d\t%d\t%d\n",
				r.name, prefix, n[done], n[mismatch], n[notDone], n[unknown])
			if n[done] == 0 && (prefix == linearizablePrefix || prefix == mergingPrefix) {
				err = errors.Join(err, fmt.Errorf("%s never succeeded on %s", r.name, prefix))
			}
		}
	}
	return err
}

// race writes a new key, lets the contenders go, and reads the key after their last reply.
func (w *workload) race(ctx context.Context, c *cluster, r race, key string) ([]reply, error) {
	insist := func(q request) (answer reply, err error) {
		err = until(ctx, func() error {
			if answer = w.perform(ctx, w.prober(c.owners[0], "http"), q); answer.Outcome != done {
				return fmt.Errorf("%s of %s: %s", q.Kind, key, answer.Detail)
			}
			return nil
		})
		return answer, err
	}
	var seen condition
	if r.condition != nil {
		first, err := insist(request{Kind: put, Key: key, Value: firstValue})
		if err != nil {
			return nil, err
		}
		seen = r.condition(first.Version)
	}
	replies, start := make([]reply, len(c.nodes)), make(chan struct{})
	var group sync.WaitGroup
	for i, n := range c.nodes {
		q := newRequest(r.kinds[i%len(r.kinds)], key, seen, w.serial.Add(1))
		group.Go(func() {
			<-start
			replies[i] = w.perform(ctx, w.prober(n, r.api), q)
		})
	}
	close(start)
	group.Wait()
	_, err := insist(request{Kind: get, Key: key})
	return replies, err
}

func (w *workload) prober(n *node, api string) worker {
	all := w.probers[n]
	return all[slices.IndexFunc(all, func(it worker) bool { return it.api.name == api })]
}
