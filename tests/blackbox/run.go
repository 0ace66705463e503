// The phases of a run: load under faults, the final reads, and the verdict.

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// A run that has gaps in its coverage goes on for up to this long, as on a slow machine.
const overtime = 3 * time.Minute

// drive records a history. No process outlives it.
func drive(ctx context.Context, o options, folder string, h *history) (err error) {
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	c, err := newCluster(o.binary, folder, abort)
	if err != nil {
		return err
	}
	defer func() {
		kill(c.nodes)
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
	}()
	if err := c.found(ctx); err != nil {
		return err
	}
	w := &workload{mix: linearizableMix, history: h}
	w.keys = &keys{prefix: linearizablePrefix, random: rand.New(rand.NewPCG(o.seed, 1))}
	if o.levelOne {
		w.mix, w.keys.prefix = levelOneMix, levelOnePrefix
	}
	c.clients = w
	defer w.close()
	if err := w.connect(ctx, c); err != nil {
		return err
	}
	if o.races {
		return runRaces(ctx, o, c, w)
	}
	missing, err := disturb(ctx, o, c, w)
	summarize(os.Stdout, h.snapshot(), h.episodes, o.faults)
	if err == nil {
		err = w.readAll(ctx, w.keys.current(anyKey), c.owners)
	}
	for _, gap := range missing {
		err = errors.Join(err, errors.New(gap))
	}
	return err
}

// disturb runs the load and the faults, heals the cluster, and returns the gaps in the coverage.
func disturb(ctx context.Context, o options, c *cluster, w *workload) (missing []string, err error) {
	defer w.begin(ctx, o.seed)()
	h, end := w.history, time.Now().Add(o.duration)
	for f, random := range schedule(o.seed, o.faults) {
		if err := play(ctx, c, f, random, h); err != nil {
			return nil, err
		}
		if late := time.Since(end); late >= 0 {
			missing = gaps(h.snapshot(), w.mix, h.episodes, o.faults)
			if len(missing) == 0 || late > overtime {
				break
			}
		}
	}
	return missing, nil
}

// judge checks even the history of a run that broke off, and returns the exit code.
func judge(ctx context.Context, o options, folder string, h *history, problem error) int {
	operations := h.snapshot()
	keys := byKey(operations)
	v := check(ctx, keys, o.checkTimeout)
	fmt.Printf("\n%d operations on %d keys; the slowest check took %v\n",
		len(operations), len(keys), v.slowest.Round(time.Millisecond))
	if len(v.unjudged) > 0 {
		problem = errors.Join(problem,
			fmt.Errorf("no verdict on %d keys, such as %s", len(v.unjudged), v.unjudged[0]))
	}
	isUndocumented := func(it operation) bool { return it.Reply.Outcome == undocumented }
	if i := slices.IndexFunc(operations, isUndocumented); i >= 0 {
		it := operations[i]
		problem = errors.Join(problem, fmt.Errorf("undocumented reply to %s of %s through %s: %s",
			it.Request.Kind, it.Request.Key, it.Interface, it.Reply.Detail))
	}
	if problem == nil && len(v.violated) == 0 {
		return exitPassed
	}
	problem = errors.Join(problem,
		writeLines(filepath.Join(folder, "history.jsonl"), operations),
		writeLines(filepath.Join(folder, "faults.jsonl"), h.episodes))
	for _, key := range v.violated[:min(len(v.violated), 5)] {
		page, err := draw(folder, keys[key], h.episodes, o.checkTimeout)
		problem = errors.Join(problem, err)
		fmt.Printf("%s is not linearizable: %s\n", key, page)
	}
	if problem != nil {
		fmt.Println(problem)
	}
	if len(v.violated) == 0 {
		return exitUnjudged
	}
	fmt.Printf("keys with a violation: %d\n", len(v.violated))
	return exitViolation
}
