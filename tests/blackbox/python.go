// The Python client, for its `update`. Each one is a process that runs update.py.

package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
)

const pythonInterface = "python"

//go:embed update.py
var updateProgram string

type pythonClient struct {
	process  *exec.Cmd
	requests io.WriteCloser
	replies  *json.Decoder
}

// connectPython gives each node one more prober, and returns when all have connected.
func (w *workload) connectPython(ctx context.Context, c *cluster, interpreter string) error {
	for _, n := range c.nodes {
		process := exec.CommandContext(ctx, interpreter, "-c", updateProgram, n.grpc)
		process.Stderr = os.Stderr
		requests, err := process.StdinPipe()
		if err != nil {
			return err
		}
		replies, err := process.StdoutPipe()
		if err == nil {
			err = process.Start()
		}
		if err != nil {
			return fmt.Errorf("-python: %w", err)
		}
		it := pythonClient{process, requests, json.NewDecoder(replies)}
		w.probers[n] = append(w.probers[n], worker{it, -n.id, api{name: pythonInterface}, n})
		if err := it.replies.Decode(&reply{}); err != nil {
			return fmt.Errorf("-python: %s has not connected: %w", interpreter, err)
		}
	}
	return nil
}

// The client has time limits of its own.
func (c pythonClient) send(_ context.Context, q request) (r reply) {
	err := json.NewEncoder(c.requests).Encode(q)
	if err == nil {
		err = c.replies.Decode(&r)
	}
	if err != nil {
		return failed(undocumented, err)
	}
	return r
}

func (c pythonClient) close() {
	c.requests.Close()
	c.process.Wait()
}
