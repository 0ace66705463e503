// The fault that steps wall clocks.

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"
)

const (
	leaseTTL = 8 * time.Second
	// Longer than the lease, and within the drift that nodes allow.
	allowedStep = 9 * time.Second
)

func clocksAhead(nodes []*node, by time.Duration) map[*node]conditions {
	plan := map[*node]conditions{}
	for _, n := range nodes {
		plan[n] = conditions{Clock: object{"ahead_ms": by.Milliseconds()}}
	}
	return plan
}

// stepClocks steps some or all clocks past the end of a lease, which must outlast that. Then it
// steps one so far that the others ignore the node.
func stepClocks(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims := pick(random, c.nodes, 1, len(c.nodes))
	if err := outlastStep(ctx, c, victims, fmt.Sprint(linearizablePrefix, "lease", random.Uint64())); err != nil {
		return effect{}, err
	}
	far := victims[:1]
	by := millis(random, 11_000, 3_600_000)
	if random.IntN(2) == 0 {
		by = -by
	}
	result, err := rises(ctx, c.nodes, "quorate_clock_drift_dropped_total", func() error {
		defer sleep(ctx, millis(random, 1000, 2000))
		return c.inject(ctx, clocksAhead(far, by))
	})
	result.victims = fmt.Sprintf("%v by %v, then %v by %v", victims, allowedStep, far, by)
	return result, err
}

func outlastStep(ctx context.Context, c *cluster, victims []*node, key string) error {
	path, through := "/v1/kv/"+key+"?raw", victims[0]
	var taken time.Time
	err := until(ctx, func() error {
		taken = time.Now()
		_, err := through.ask(ctx, http.MethodPut, fmt.Sprint(path, "&ttl=", leaseTTL.Seconds()), []byte("held"))
		return err
	})
	if err == nil {
		err = c.inject(ctx, clocksAhead(victims, allowedStep))
	}
	if err != nil {
		return err
	}
	// These reads may miss the lease, but must not end it.
	for range 5 {
		through.ask(ctx, http.MethodGet, path, nil)
		sleep(ctx, 200*time.Millisecond)
	}
	if err := c.inject(ctx, nil); err != nil {
		return err
	}
	for {
		_, failure := through.ask(ctx, http.MethodGet, path, nil)
		if failure == nil || ctx.Err() != nil {
			return ctx.Err()
		}
		if time.Since(taken) > leaseTTL-time.Second {
			return fmt.Errorf("a lease has not outlasted a step of the clocks: %w", failure)
		}
		sleep(ctx, 100*time.Millisecond)
	}
}
