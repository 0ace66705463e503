// One quorate process.

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
)

type node struct {
	id                int
	grpc, http, redis string
	binary            string
	// The data folder. The node file and the log are beside it, with .yaml and .log.
	data string
	// Ends the run when the process exits by itself.
	abort context.CancelCauseFunc

	process *os.Process
	exited  chan struct{}
	killed  atomic.Bool
	// Clients wait while it is false.
	listens atomic.Bool
}

func (n *node) String() string { return fmt.Sprint("n", n.id) }

func appendTo(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
}

func (n *node) start(flags []string) error {
	log, err := appendTo(n.data + ".log")
	if err != nil {
		return err
	}
	defer log.Close()
	// With power cuts, a kill also loses whatever the engine has not fsynced.
	command := exec.Command(n.binary, "serve", "--config", n.data+".yaml",
		"--allow-faults-and-power-cuts", fmt.Sprint("--die-with-parent=", os.Getpid()))
	command.Args = append(command.Args, flags...)
	command.Stdout, command.Stderr = log, log
	// Ctrl-C reaches only this program, which then ends its nodes.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := command.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	n.process, n.exited = command.Process, exited
	n.killed.Store(false)
	go func() {
		defer close(exited)
		command.Wait()
		status := command.ProcessState.Sys().(syscall.WaitStatus)
		if !n.killed.Load() || status.Signal() != syscall.SIGKILL && !command.ProcessState.Success() {
			n.abort(fmt.Errorf("%v ended by itself (%v); see %s.log", n, command.ProcessState, n.data))
		}
	}()
	return nil
}

// kill returns once the process has gone. It also ends one that is paused.
func (n *node) kill() { n.end(syscall.SIGKILL) }

func (n *node) end(signal syscall.Signal) {
	if n.process == nil {
		return
	}
	n.listens.Store(false)
	n.killed.Store(true)
	n.process.Signal(signal)
	<-n.exited
}
