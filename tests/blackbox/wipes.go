// The faults that restart nodes on empty data folders, or on earlier copies of them.

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"time"
)

const recordsStreamed = `quorate_background_records_total{task="stream_in",what="written"}`

// wipeBehind cuts the laggard off, has the witnesses overwritten without it, and then kills the
// victims and removes their folders. The first victim coordinates, so its hints are lost too.
func wipeBehind(
	ctx context.Context, c *cluster, random *rand.Rand, laggard *node, victims []*node,
	witnesses []string,
) error {
	write := func() error {
		return c.clients.insist(ctx, put, witnesses, victims[:1], isDone)
	}
	if err := write(); err != nil {
		return err
	}
	alone := []*node{laggard}
	if err := c.inject(ctx, apart(alone, others(c.nodes, alone))); err != nil {
		return err
	}
	// The clients' keys fall behind as well.
	sleep(ctx, millis(random, 200, 1200))
	if err := write(); err != nil {
		return err
	}
	kill(victims)
	for _, n := range victims {
		if err := os.RemoveAll(n.data); err != nil {
			return err
		}
	}
	return nil
}

// silence cuts a node's outgoing links.
func silence(ctx context.Context, c *cluster, n *node) error {
	return n.inject(ctx, conditions{Links: linksTo(others(c.nodes, []*node{n}), cut)})
}

// wipeOne empties any node. Of the two other owners of one of its ranges, the laggard has missed
// writes, and the holder is silent at first. So a vote of the empty node would lose those writes.
func wipeOne(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	return replaceOne(ctx, c, random, pick(random, c.nodes, 1, 1), func() error { return nil })
}

// rollBack does the same with a copy from before those writes. The node had stopped in an orderly
// way, so only its peers can tell that the copy is old.
func rollBack(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims := pick(random, c.nodes, 1, 1)
	data := victims[0].data
	victims[0].end(syscall.SIGTERM)
	err := os.CopyFS(data+".copy", os.DirFS(data))
	if err == nil {
		err = start(ctx, victims)
	}
	if err == nil {
		err = c.awaitReady(ctx)
	}
	if err != nil {
		return effect{}, err
	}
	return replaceOne(ctx, c, random, victims, func() error { return os.Rename(data+".copy", data) })
}

// replaceOne removes the folder of one node, and lets `fill` put another one there.
func replaceOne(
	ctx context.Context, c *cluster, random *rand.Rand, victims []*node, fill func() error,
) (effect, error) {
	victim, w := victims[0], c.clients
	owners := c.ring.ownersBeside(victim)
	partners := pick(random, others(owners, victims), 2, 2)
	laggard, holder := partners[0], partners[1]
	result := effect{victims: fmt.Sprintf("%v, with %v behind", victims, laggard)}
	witnesses, err := w.witnesses(c.ring.exactlyOn(owners))
	if err == nil {
		err = wipeBehind(ctx, c, random, laggard, victims, witnesses)
	}
	if err == nil {
		err = fill()
	}
	if err == nil {
		err = silence(ctx, c, holder)
	}
	if err == nil {
		err = inject(ctx, others(c.nodes, []*node{victim, holder}), nil)
	}
	if err == nil {
		err = start(ctx, victims)
	}
	if err != nil {
		return result, err
	}
	defer w.ease()()
	quorum := []*node{victim, laggard}
	for end := time.Now().Add(millis(random, 1500, 2500)); err == nil && time.Now().Before(end); {
		sleep(ctx, 100*time.Millisecond)
		err = errors.Join(w.probe(ctx, get, witnesses, quorum, anyReply), awaitCalm(ctx, c.nodes))
	}
	if err == nil {
		err = holder.inject(ctx, conditions{})
	}
	if err == nil {
		err = awaitCalm(ctx, c.nodes, "quorate_ready")
	}
	if err == nil {
		// The witnesses then have a majority only if the victim votes again.
		err = silence(ctx, c, holder)
	}
	if err == nil {
		err = w.insist(ctx, get, witnesses, quorum, isDone)
	}
	if err != nil {
		return result, err
	}
	streamed, err := victim.metric(ctx, recordsStreamed)
	result.observed = streamed > 0
	return result, errors.Join(err, awaitCalm(ctx, c.nodes))
}

// wipeOwners empties two owners. Most nodes keep their disks, so they admit the empty ones, record
// the loss, and serve the keys that it spares.
func wipeOwners(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims := pick(random, c.owners, 2, 2)
	isAffected := c.ring.mostlyOn(victims)
	spared, err := c.clients.witnesses(func(key string) bool { return !isAffected(key) })
	if err != nil {
		return effect{}, err
	}
	return loseWrites(ctx, c, random, victims, spared, func() error {
		if err := noAlarm(ctx, c.nodes, awaitsAdmission); err != nil {
			return err
		}
		// Once the victims are filled, only the record of the loss protects the keys.
		if err := allShow(ctx, victims, "quorate_serving", 1); err != nil {
			return err
		}
		return c.reportsLoss(ctx, victims)
	})
}

// wipeMost empties two owners and one or both gateways. Only an operator can admit them.
func wipeMost(ctx context.Context, c *cluster, random *rand.Rand) (effect, error) {
	victims := slices.Concat(pick(random, c.owners, 2, 2), pick(random, c.gateways, 1, 2))
	return loseWrites(ctx, c, random, victims, nil, func() error {
		return allShow(ctx, victims, awaitsAdmission, 1)
	})
}

// loseWrites destroys every copy of some acknowledged writes. The cluster must come to `report`
// that, serve the spared keys, and refuse those with lost writes until the operator consents.
func loseWrites(
	ctx context.Context, c *cluster, random *rand.Rand, victims []*node, spared []string,
	report func() error,
) (effect, error) {
	w, laggard, isAffected := c.clients, others(c.owners, victims)[0], c.ring.mostlyOn(victims)
	intact := others(c.nodes, victims)
	result := effect{victims: fmt.Sprintf("%v, with %v behind", victims, laggard)}
	// This is the last chance to see what earlier faults have done to these keys.
	resume := w.ease()
	err := w.readAll(ctx, w.keys.current(isAffected), c.owners)
	resume()
	if err != nil {
		return result, err
	}
	lost, err := w.witnesses(c.ring.exactlyOn(c.owners))
	if err == nil {
		err = wipeBehind(ctx, c, random, laggard, victims, slices.Concat(lost, spared))
	}
	defer w.ease()()
	if err == nil {
		err = start(ctx, victims)
	}
	if err == nil {
		sleep(ctx, millis(random, 0, 1000))
		err = inject(ctx, intact, nil)
	}
	if err == nil {
		err = w.awaitRefusal(ctx, lost, c.nodes, intact, report)
	}
	if err == nil {
		err = w.insist(ctx, get, spared, c.nodes, isDone)
	}
	if err == nil {
		err = w.keys.retire(ctx, isAffected)
	}
	if err != nil {
		return result, err
	}
	result.observed = true
	return result, c.consent(ctx)
}

// awaitRefusal asks all nodes for keys with lost writes, until the cluster reports its state and
// the intact nodes refuse them. An answer ends the run, and the checker finds it in the history.
func (w *workload) awaitRefusal(
	ctx context.Context, lost []string, all, intact []*node, report func() error,
) error {
	err := until(ctx, func() error {
		defer sleep(ctx, 100*time.Millisecond)
		return errors.Join(w.probe(ctx, get, lost, all, isUnanswered), report())
	})
	if err == nil {
		err = w.insist(ctx, get, lost, intact, isRefused)
	}
	if err == nil {
		// As when a client takes a lock that another one holds.
		err = w.probe(ctx, putIf, lost, all, isUnanswered)
	}
	return err
}
