// Five nodes on loopback, and their settings.

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	linearizablePrefix = "lin:"
	levelOnePrefix     = "one:"
)

type cluster struct {
	nodes []*node
	// They are the replicas of most keys.
	owners []*node
	// They own few keys, so they keep coordinating while the owners refuse.
	gateways []*node
	ring     ring
	// Through them, a fault can send requests of its own.
	clients *workload
}

func newCluster(binary, folder string, abort context.CancelCauseFunc) (*cluster, error) {
	c := &cluster{}
	for id := 1; id <= 5; id++ {
		n := &node{id: id, binary: binary, abort: abort}
		n.data = filepath.Join(folder, n.String())
		for _, address := range []*string{&n.grpc, &n.http, &n.redis} {
			var err error
			if *address, err = reserveAddress(); err != nil {
				return nil, fmt.Errorf("reserving a port: %w", err)
			}
		}
		c.nodes = append(c.nodes, n)
	}
	c.owners, c.gateways = c.nodes[:3:3], c.nodes[3:]
	for _, n := range c.nodes {
		text, err := json.MarshalIndent(c.file(n), "", "  ")
		if err == nil {
			err = os.WriteFile(n.data+".yaml", text, 0o644)
		}
		if err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (c *cluster) isOwner(n *node) bool { return n.id <= len(c.owners) }

func (c *cluster) file(n *node) object {
	var members []object
	for _, it := range c.nodes {
		member := object{"id": it.id, "grpc": it.grpc, "http": it.http}
		if c.isOwner(it) {
			member["weight"] = 20
		}
		members = append(members, member)
	}
	// Timeouts are short, so that a fault of two seconds outlasts them.
	detection := object{"interval_ms": 200, "suspect_after_ms": 600, "down_after_ms": 900}
	timing := object{
		"heartbeat_interval_ms": 200, "read_timeout_ms": 1000, "write_timeout_ms": 1000,
		"hedge_ms": 250,
	}
	return object{
		"id": n.id, "data": n.String(), "members": members, "found": "never",
		"listen": object{"redis": n.redis},
		"cluster": object{
			"limits": object{"memory_mib": 256}, "timing": timing,
			"strategies": object{
				"detection": object{"heartbeat": detection},
				// Few ranges let an empty disk fill quickly.
				"partitioning": object{"vnodes": object{"per_node": 2}},
			},
			"keyspaces": []object{
				{"name": "lin", "prefix": linearizablePrefix, "linearizable": true},
				{"name": "one", "prefix": levelOnePrefix, "r": "one", "w": "one"},
				{"name": "vc", "prefix": siblingsPrefix, "conflict": "vector_clock"},
			},
		},
	}
}

func (c *cluster) found(ctx context.Context) error {
	if err := start(ctx, c.nodes); err != nil {
		return err
	}
	_, err := c.command(ctx, "cluster", "init")
	if err == nil {
		err = c.awaitReady(ctx)
	}
	for _, n := range c.nodes {
		if err == nil {
			err = n.awaitFeatures(ctx)
		}
	}
	if err == nil {
		c.ring, err = c.readRing(ctx)
	}
	return err
}

// command runs the program as an operator would, and returns its standard output. It also appends
// all output to operator.log, beside the nodes' logs.
func (c *cluster) command(ctx context.Context, arguments ...string) ([]byte, error) {
	first := c.nodes[0]
	limited, cancel := context.WithTimeout(ctx, hangLimit)
	defer cancel()
	log, err := appendTo(filepath.Join(filepath.Dir(first.data), "operator.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	command := exec.CommandContext(limited, first.binary, arguments...)
	command.Args = append(command.Args, "--cluster", first.grpc)
	var messages bytes.Buffer
	command.Stderr = &messages
	began, name := time.Now().UTC().Format(time.RFC3339Nano), strings.Join(arguments, " ")
	output, err := command.Output()
	fmt.Fprintf(log, "%s $ quorate %s\n%s%s", began, name, output, &messages)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", name, err, &messages)
	}
	return output, nil
}

// start returns when the nodes listen. They need not be ready.
func start(ctx context.Context, nodes []*node, flags ...string) error {
	for _, n := range nodes {
		if err := n.start(flags); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := n.await(ctx, "live"); err != nil {
			return err
		}
		n.listens.Store(true)
	}
	return nil
}

func kill(nodes []*node) {
	for _, n := range nodes {
		n.kill()
	}
}

func restart(ctx context.Context, nodes []*node, flags ...string) error {
	kill(nodes)
	return start(ctx, nodes, flags...)
}

// inject gives each node its conditions, and heals those that have none.
func (c *cluster) inject(ctx context.Context, plan map[*node]conditions) error {
	return inject(ctx, c.nodes, plan)
}

// inject does the same for some nodes, in their order.
func inject(ctx context.Context, nodes []*node, plan map[*node]conditions) error {
	for _, n := range nodes {
		if err := n.inject(ctx, plan[n]); err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) awaitReady(ctx context.Context) error {
	for _, n := range c.nodes {
		if err := n.await(ctx, "ready"); err != nil {
			return err
		}
	}
	return nil
}

// total adds up a metric of several nodes.
func total(ctx context.Context, nodes []*node, series string) (float64, error) {
	sum := 0.0
	for _, n := range nodes {
		value, err := n.metric(ctx, series)
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}
