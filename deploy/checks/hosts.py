"""Stand-ins for the containers of Compose: a network namespace, the image's files and its user.

Use this only inside `isolated` of deploy/check.sh, which discards the mounts and processes.
"""

import subprocess
from pathlib import Path

from common import DEPLOY, HANG_LIMIT_S, QUORATE, SCRATCH, USER, Object, run

IMAGE = SCRATCH / "image"


def address(number: int) -> str:
    return f"192.0.2.{number}"


def create_network() -> None:
    run(DEPLOY / "rootfs.sh", QUORATE, IMAGE)
    run("mount", "-t", "tmpfs", "none", "/run")
    # Without an address of its own, a bridge changes it as hosts come and go.
    run("ip", "link", "add", "hub", "address", "02:00:00:00:00:fe", "up", "type", "bridge")
    run("ip", "address", "add", f"{address(254)}/24", "dev", "hub")


class Host:
    """The host `number`, from 1, of `names`. These names resolve only on the hosts."""

    def __init__(
        self, number: int, names: list[str], entry: list[str], command: list[str], env: Object
    ):
        self.name, self.address = f"host{number}", address(number)
        self.namespace = f"ns{number}"
        self.root, self.log = SCRATCH / self.namespace, SCRATCH / f"{self.name}.log"
        self.entry, self.command, self.env, self.user = entry, command, env, USER
        run("cp", "-al", IMAGE, self.root)
        lines = [f"{address(other)} {name}\n" for other, name in enumerate(names, 1)]
        (self.root / "etc/hosts").write_text("".join(lines))
        self.mount(Path("/proc"), "/proc", read_only=True)
        self.mount(Path("/dev/urandom"), "/dev/urandom", read_only=True)
        link = self.namespace
        run("ip", "netns", "add", link)
        run("ip", "link", "add", link, "type", "veth", "peer", "eth0", "netns", link)
        run("ip", "link", "set", link, "master", "hub", "up")
        setup = f"address add {self.address}/24 dev eth0\nlink set eth0 up\nlink set lo up\n"
        run("ip", "-n", link, "-batch", "-", input=setup)

    def mount(self, source: Path, target: str, read_only: bool) -> None:
        point = self.root / target.lstrip("/")
        (point if source.is_dir() else point.parent).mkdir(parents=True, exist_ok=True)
        point.touch()
        run("mount", "-o", "bind,ro" if read_only else "bind", source, point)

    def use_debian(self, capabilities: list[str]) -> None:
        """This machine's programs stand in for the image. They run as root, with only these."""
        for folder in ["/usr", "/bin", "/lib", "/lib64"]:
            if Path(folder).exists():
                self.mount(Path(folder), folder, read_only=True)
        kept = "".join(f",+{it.lower()}" for it in capabilities)
        self.entry, self.user = ["setpriv", f"--bounding-set=-all{kept}", "--inh-caps=-all"], 0

    def start(self, *command: str) -> None:
        enter = ["ip", "netns", "exec", self.namespace]
        enter += ["chroot", f"--userspec={self.user}:{self.user}", str(self.root), *self.entry]
        enter += command or self.command
        env = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"} | self.env
        with self.log.open("a") as log:
            self.process = subprocess.Popen(enter, env=env, stdout=log, stderr=log)

    def wait(self) -> None:
        assert self.process.wait(HANG_LIMIT_S) == 0, self.log.read_text()
