// Blackbox drives real quorate processes through HTTP, gRPC and Redis while it injects faults, and
// has Porcupine check that the history is linearizable. See docs/internals/blackbox.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	exitPassed    = 0
	exitViolation = 1
	// Also the code of a panic, and of the package flag.
	exitUnjudged = 2
)

type options struct {
	binary, out, python    string
	seed                   uint64
	duration, checkTimeout time.Duration
	levelOne, races        bool
	faults                 []fault
}

func parseFaults(list string) ([]fault, error) {
	var chosen []fault
	for name := range strings.SplitSeq(list, ",") {
		i := slices.IndexFunc(faults, func(it fault) bool { return it.name == name })
		if i < 0 {
			return nil, fmt.Errorf("-faults: unknown kind %q; allowed: %s", name, faultNames())
		}
		chosen = append(chosen, faults[i])
	}
	return chosen, nil
}

func faultNames() string {
	var names []string
	for _, it := range faults {
		names = append(names, it.name)
	}
	return strings.Join(names, ",")
}

func parseOptions() (o options, err error) {
	flag.StringVar(&o.binary, "quorate", "quorate", "the `program` to test")
	flag.StringVar(&o.out, "out", os.TempDir(), "the `folder` in which a failed run leaves its own")
	flag.Uint64Var(&o.seed, "seed", 0, "the seed of faults and requests (default: random)")
	flag.DurationVar(&o.duration, "duration", time.Minute, "the least time under load")
	flag.DurationVar(&o.checkTimeout, "check-timeout", time.Minute, "the checker's time for one key")
	flag.BoolVar(&o.levelOne, "level-one", false, "check keys at level one, which must fail")
	flag.BoolVar(&o.races, "races", false, "race conditional writes on all kinds of key, without faults")
	flag.StringVar(&o.python, "python", "", "with -races: an `interpreter` whose client races too")
	list := flag.String("faults", faultNames(), "the `kinds` of fault")
	flag.Parse()
	if flag.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q; -help lists the options", flag.Arg(0))
	}
	if o.duration <= 0 || o.checkTimeout <= 0 {
		return o, errors.New("-duration and -check-timeout must be above 0")
	}
	if o.python != "" && !o.races {
		return o, errors.New("-python needs -races")
	}
	if o.seed == 0 {
		o.seed = 1 + rand.Uint64N(1e9)
	}
	if o.faults, err = parseFaults(*list); err != nil {
		return o, err
	}
	if o.binary, err = exec.LookPath(o.binary); err != nil {
		return o, fmt.Errorf("-quorate: %w", err)
	}
	return o, os.MkdirAll(o.out, 0o755)
}

func run(o options) (int, error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	folder, err := os.MkdirTemp(o.out, fmt.Sprintf("blackbox-%d-", o.seed))
	if err != nil {
		return exitUnjudged, err
	}
	fmt.Printf("seed %d\n\n", o.seed)
	h := &history{start: time.Now()}
	code := judge(ctx, o, folder, h, drive(ctx, o, folder, h))
	if code != exitPassed {
		fmt.Printf("failed with -seed %d; history, logs and data are in %s\n", o.seed, folder)
		return code, nil
	}
	fmt.Printf("passed with -seed %d\n", o.seed)
	return code, os.RemoveAll(folder)
}

func main() {
	code := exitUnjudged
	o, err := parseOptions()
	if err == nil {
		code, err = run(o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "blackbox:", err)
	}
	os.Exit(code)
}
