"""Stand-ins for containers: a network namespace, the image's files and its unprivileged user.

Use this only inside `isolated` of deploy/check.sh or with-kubernetes.sh, which discard the mounts
and processes.
"""

import itertools
import shutil
import subprocess
from pathlib import Path

from common import DEPLOY, HANG_LIMIT_S, QUORATE, SCRATCH, run

USER = 65532
IMAGE = SCRATCH / "image"
_serials = itertools.count(1)
_is_ipv6 = False


def address(number: int) -> str:
    return f"2001:db8::{number}" if _is_ipv6 else f"192.0.2.{number}"


def endpoint(number: int, port: int) -> str:
    return f"[{address(number)}]:{port}" if _is_ipv6 else f"{address(number)}:{port}"


def _assignment(number: int, device: str) -> str:
    suffix = f"64 dev {device} nodad" if _is_ipv6 else f"24 dev {device}"
    return f"address add {address(number)}/{suffix}"


def create_network(ipv6: bool = False) -> None:
    """With `ipv6`, hosts have no IPv4 address but their loopback."""
    global _is_ipv6
    _is_ipv6 = ipv6
    run(DEPLOY / "rootfs.sh", QUORATE, IMAGE)
    run("mount", "-t", "tmpfs", "none", "/run")
    # Without an address of its own, a bridge changes it as hosts come and go.
    run("ip", "link", "add", "hub", "address", "02:00:00:00:00:fe", "up", "type", "bridge")
    run("ip", *_assignment(254, "hub").split())


def volume(name: str) -> Path:
    folder = SCRATCH / "volumes" / name
    folder.mkdir(parents=True, exist_ok=True)
    shutil.chown(folder, USER, USER)
    return folder


class Host:
    """The host `number`, from 1, of `names`. These names resolve only on the hosts."""

    def __init__(self, number: int, names: list[str], command: list[str], env: dict[str, str]):
        self.name, self.address = f"host{number}", address(number)
        self.namespace = f"ns{next(_serials)}"
        self.root, self.log = SCRATCH / self.namespace, SCRATCH / f"{self.name}.log"
        self.command, self.env = command, env
        run("cp", "-al", IMAGE, self.root)
        self.resolve({name: address(number) for number, name in enumerate(names, 1)})
        self.mount(Path("/proc"), "/proc", read_only=True)
        self.mount(Path("/dev/urandom"), "/dev/urandom", read_only=True)
        link = self.namespace
        run("ip", "netns", "add", link)
        # A host that replaces another has its hardware address too.
        peer = ["eth0", "address", f"02:00:00:00:00:{number:02x}", "netns", link]
        run("ip", "link", "add", link, "type", "veth", "peer", *peer)
        run("ip", "link", "set", link, "master", "hub", "up")
        setup = f"{_assignment(number, 'eth0')}\nlink set eth0 up\nlink set lo up\n"
        run("ip", "-n", link, "-batch", "-", input=setup)

    def resolve(self, addresses: dict[str, str]) -> None:
        lines = [f"{address} {name}\n" for name, address in addresses.items()]
        (self.root / "etc/hosts").write_text("".join(lines))

    def mount(self, source: Path, target: str, read_only: bool) -> None:
        point = self.root / target.lstrip("/")
        (point if source.is_dir() else point.parent).mkdir(parents=True, exist_ok=True)
        point.touch()
        run("mount", "-o", "bind,ro" if read_only else "bind", source, point)

    def start(self) -> None:
        enter = ["ip", "netns", "exec", self.namespace]
        enter += ["chroot", f"--userspec={USER}:{USER}", str(self.root)]
        env = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"} | self.env
        with self.log.open("a") as log:
            self.process = subprocess.Popen(enter + self.command, env=env, stdout=log, stderr=log)

    def wait(self) -> None:
        assert self.process.wait(HANG_LIMIT_S) == 0, self.log.read_text()

    def disconnect(self) -> None:
        """Frees the address for another host."""
        run("ip", "link", "delete", self.namespace)
