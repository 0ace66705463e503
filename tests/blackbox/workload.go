// What the clients do.

package main

import (
	"context"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// Longer than the nodes' timeouts, and shorter than the longest pause.
const requestTimeout = 2 * time.Second

// Kinds are drawn evenly from these lists. Keys at level one have no conditions or increments.
var (
	linearizableMix = []kind{get, get, get, put, put, remove, putIf, putIf, removeIf, increment, increment}
	levelOneMix     = []kind{get, get, get, put, put, remove}
)

// A worker is a client that stays with one node, so that a fault holds up only that node's.
type worker struct {
	client
	id   int
	api  api
	node *node
}

type workload struct {
	workers []worker
	// For each node, one of each interface. They are no part of the load.
	probers map[*node][]worker
	mix     []kind
	keys    *keys
	history *history
	serial  atomic.Int64
	isEased atomic.Bool
}

func (w *workload) connect(ctx context.Context, c *cluster) error {
	w.probers = map[*node][]worker{}
	id := 0
	for _, n := range c.nodes {
		count := 5
		if c.isOwner(n) {
			count = 2
		}
		for i := range (1 + count) * len(apis) {
			api := apis[i%len(apis)]
			client, err := api.connect(ctx, n)
			if err != nil {
				return err
			}
			if it := (worker{client, id, api, n}); i < len(apis) {
				w.probers[n] = append(w.probers[n], it)
			} else {
				w.workers = append(w.workers, it)
			}
			id++
		}
	}
	return nil
}

func (w *workload) close() {
	for _, it := range w.workers {
		it.close()
	}
	for _, ofNode := range w.probers {
		for _, it := range ofNode {
			it.close()
		}
	}
}

// begin starts the clients. The function that it returns waits for their last replies.
func (w *workload) begin(ctx context.Context, seed uint64) (stop func()) {
	running, cancel := context.WithCancel(ctx)
	var group sync.WaitGroup
	for _, it := range w.workers {
		random := rand.New(rand.NewPCG(seed, uint64(it.id)+2))
		group.Go(func() {
			for slot := 0; running.Err() == nil; sleep(running, w.pause(random)) {
				// It stays with a key for a while, and prefers the first slots.
				if random.IntN(4) == 0 {
					slot = min(random.IntN(activeKeys), random.IntN(activeKeys))
				}
				w.step(ctx, it, slot, random)
			}
		})
	}
	return func() { cancel(); group.Wait() }
}

func (w *workload) pause(random *rand.Rand) time.Duration {
	if w.isEased.Load() {
		return millis(random, 0, 1200)
	}
	return millis(random, 0, 150)
}

// ease lowers the load until `resume`. At the full rate, refusals while a disk fills would use up
// thousands of keys, each of which needs final reads.
func (w *workload) ease() (resume func()) {
	w.isEased.Store(true)
	return func() { w.isEased.Store(false) }
}

func (w *workload) step(ctx context.Context, by worker, slot int, random *rand.Rand) {
	if !by.node.listens.Load() {
		return
	}
	k, seen := w.keys.take(slot)
	if k == nil {
		return
	}
	if by.api.hasVersions {
		seen.Value = ""
	} else {
		seen.Version = ""
	}
	q := newRequest(w.mix[random.IntN(len(w.mix))], k.name, seen, w.serial.Add(1))
	w.keys.release(k, q, w.perform(ctx, by, q))
}

// No two writes have the same number, and a value shows its put apart from later increments.
func newRequest(k kind, key string, seen condition, serial int64) request {
	if k == removeIf && seen == (condition{}) {
		k = putIf
	}
	q := request{Kind: k, Key: key}
	if k == put || k == putIf || k == update {
		q.Value = strconv.FormatInt(serial*100_000_000, 10)
	}
	if k == putIf || k == removeIf {
		q.If = seen
	}
	if k == increment {
		q.By = serial
	}
	return q
}

func (w *workload) perform(ctx context.Context, by worker, q request) reply {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	call := w.history.now()
	r := by.send(ctx, q)
	w.history.add(operation{by.id, by.api.name, by.node.id, call, w.history.now(), q, r})
	return r
}
