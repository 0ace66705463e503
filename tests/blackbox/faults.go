// The kinds of fault. To add one, write a function and list it in `faults`.

package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
)

// A fault begins with a ready cluster, and leaves all processes running. The schedule then lifts
// the conditions that it has injected.
type fault struct {
	name  string
	apply func(ctx context.Context, c *cluster, random *rand.Rand) (effect, error)
}

type effect struct {
	victims string
	// Whether the nodes themselves showed that it happened.
	observed bool
}

var faults = []fault{
	{"kill", killSome},
	{"pause", pauseSome},
	{"partition", partition},
	{"one-way", oneWay},
	{"lossy-links", lossyLinks},
	{"overload", overload},
	{"full-disk", fillDisks},
	{"clock-step", stepClocks},
	{"wipe-one", wipeOne},
	{"roll-back", rollBack},
	{"wipe-owners", wipeOwners},
	{"wipe-most", wipeMost},
}

func pick(random *rand.Rand, nodes []*node, least, most int) []*node {
	picked := slices.Clone(nodes)
	random.Shuffle(len(picked), func(i, j int) { picked[i], picked[j] = picked[j], picked[i] })
	return picked[:least+random.IntN(most-least+1)]
}

func others(nodes, except []*node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool {
		return slices.Contains(except, n)
	})
}

func linksTo(nodes []*node, settings object) []link {
	var links []link
	for _, n := range nodes {
		links = append(links, link{n.id, settings})
	}
	return links
}

// rises reports whether a metric of these nodes is higher after the action than before it.
func rises(ctx context.Context, nodes []*node, series string, action func() error) (effect, error) {
	before, err := total(ctx, nodes, series)
	if err == nil {
		err = action()
	}
	if err != nil {
		return effect{}, err
	}
	after, err := total(ctx, nodes, series)
	return effect{fmt.Sprint(nodes), after > before}, err
}

func killSome(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims := pick(random, c.nodes, 1, len(c.nodes))
	kill(victims)
	sleep(ctx, millis(random, 0, 1500))
	// A process that did not die of the signal has ended the run.
	return effect{fmt.Sprint(victims), true}, start(ctx, victims)
}

func pauseSome(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims := pick(random, c.nodes, 1, 2)
	signal := func(signal syscall.Signal) error {
		for _, n := range victims {
			if err := n.process.Signal(signal); err != nil {
				return err
			}
		}
		return nil
	}
	return rises(ctx, victims, "quorate_pauses_total", func() error {
		if err := signal(syscall.SIGSTOP); err != nil {
			return err
		}
		sleep(ctx, millis(random, 600, 3000))
		defer sleep(ctx, millis(random, 300, 500))
		return signal(syscall.SIGCONT)
	})
}

var cut = object{"delay": "constant(0ms)", "loss": 1}

// sides divides the nodes so that each side has an owner.
func sides(c *cluster, random *rand.Rand) (one, other []*node) {
	one = slices.Concat(pick(random, c.owners, 1, 2), pick(random, c.gateways, 0, len(c.gateways)))
	return one, others(c.nodes, one)
}

// apart cuts the links between two sides, in both directions.
func apart(one, other []*node) map[*node]conditions {
	plan := map[*node]conditions{}
	for _, n := range one {
		plan[n] = conditions{Links: linksTo(other, cut)}
	}
	for _, n := range other {
		plan[n] = conditions{Links: linksTo(one, cut)}
	}
	return plan
}

func partition(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	one, other := sides(c, random)
	plan := apart(one, other)
	return rises(ctx, one, `quorate_peers{state="down"}`, func() error {
		defer sleep(ctx, millis(random, 1500, 3000))
		return c.inject(ctx, plan)
	})
}

func oneWay(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	unheard, deaf := sides(c, random)
	plan := map[*node]conditions{}
	for _, n := range unheard {
		plan[n] = conditions{Links: linksTo(deaf, cut)}
	}
	return rises(ctx, unheard, `quorate_peers{state="deaf"}`, func() error {
		defer sleep(ctx, millis(random, 1500, 3000))
		return c.inject(ctx, plan)
	})
}

func lossyLinks(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	plan := map[*node]conditions{}
	for _, n := range c.nodes {
		plan[n] = conditions{Links: linksTo(others(c.nodes, []*node{n}), object{
			"delay": fmt.Sprintf("exponential(%v)", millis(random, 1, 20)), "ordered": false,
			"loss": random.Float64() / 5, "duplicate": 0.2,
		})}
	}
	return rises(ctx, c.nodes, "quorate_copies_dropped_total", func() error {
		defer sleep(ctx, millis(random, 1500, 3000))
		return c.inject(ctx, plan)
	})
}

func refusals(reason string) string {
	return fmt.Sprintf("quorate_replica_refusals_total{reason=%q}", reason)
}

// lateAnswers slows the owners' disks and answers. Those of one owner come so late that its
// coordinator has begun the next step by then.
func lateAnswers(c *cluster, random *rand.Rand) map[*node]conditions {
	plan := map[*node]conditions{}
	for i, n := range pick(random, c.owners, len(c.owners), len(c.owners)) {
		delay := millis(random, 5, 15)
		if i == 0 {
			delay = millis(random, 80, 120)
		}
		settings := object{"delay": fmt.Sprintf("constant(%v)", delay)}
		plan[n] = conditions{
			Links: linksTo(c.gateways, settings),
			Disk:  object{"slow": fmt.Sprintf("exponential(%v)", millis(random, 8, 16))},
		}
	}
	return plan
}

// overload gives the owners a queue of one, so that each refuses about half of its messages.
func overload(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	if err := restart(ctx, c.owners, "--set", "cluster.limits.in_flight=1"); err != nil {
		return effect{}, err
	}
	if err := c.awaitReady(ctx); err != nil {
		return effect{}, err
	}
	result, err := rises(ctx, c.owners, refusals("overloaded"), func() error {
		for range 8 {
			if err := c.inject(ctx, lateAnswers(c, random)); err != nil {
				return err
			}
			sleep(ctx, millis(random, 800, 1500))
		}
		return nil
	})
	if err != nil {
		return result, err
	}
	return result, restart(ctx, c.owners)
}

// fillDisks fails the writes of some owners, which then refuse until they are restarted.
func fillDisks(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims, plan := pick(random, c.owners, 1, len(c.owners)), lateAnswers(c, random)
	result, err := rises(ctx, victims, refusals("storage"), func() error {
		for _, n := range victims {
			plan[n].Disk["full"] = true
			if err := c.inject(ctx, plan); err != nil {
				return err
			}
			sleep(ctx, millis(random, 200, 600))
		}
		return nil
	})
	if err != nil {
		return result, err
	}
	return result, restart(ctx, victims)
}
