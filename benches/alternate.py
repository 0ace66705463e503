#!/usr/bin/env python3
"""Runs several experiments in turns, so that each loads its records only once.

    benches/alternate.py OUT 'old/quorate experiment FILE' 'new/quorate experiment FILE'

A shuffled matrix loads the records again in every round, which takes most of the time with
millions of them. Here each command keeps its cluster (`cluster.fresh: when_needed`). After each
trial its runner is suspended, while its nodes idle, and the next command gets a turn. The pause
must fall between two trials, so keep `phases.settle_s` at 1 or more. Results go to OUT/1, OUT/2, ...
"""

import shlex
import signal
import subprocess
import sys
import time
from collections import deque
from pathlib import Path

POLL_S = 0.1


class Run:
    def __init__(self, command: str, out: Path) -> None:
        self.command = [*shlex.split(command), "--out", str(out)]
        self.out = out
        self.process: subprocess.Popen[bytes] | None = None

    def trials(self) -> int:
        return sum(1 for _ in self.out.glob("*/*/trials/*/trial.json"))

    def take_turn(self) -> int | None:
        """Runs one trial. Returns the exit code if the command has ended."""
        before = self.trials()
        self.process = self.process or subprocess.Popen(self.command)
        self.process.send_signal(signal.SIGCONT)
        while self.trials() == before and self.process.poll() is None:
            time.sleep(POLL_S)
        self.process.send_signal(signal.SIGSTOP)
        return self.process.poll()

    def stop(self) -> None:
        if self.process:
            self.process.send_signal(signal.SIGINT)
            self.process.send_signal(signal.SIGCONT)
            self.process.wait()


def main(out: Path, commands: list[str]) -> int:
    runs = [Run(command, out / str(number)) for number, command in enumerate(commands, 1)]
    waiting, worst = deque(runs), 0
    try:
        while waiting:
            run = waiting.popleft()
            code = run.take_turn()
            if code is None:
                waiting.append(run)
            else:
                worst = max(worst, abs(code))
    finally:
        for run in runs:
            run.stop()
    return worst


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
