"""Builds the image's final stage around the local binary, and runs its default command."""

import json

from common import DEPLOY, QUORATE, SCRATCH, background, fetch, refusal, run, until

storage = ["--storage-driver=vfs", f"--root={SCRATCH}/store", f"--runroot={SCRATCH}/run"]
buildah = ["buildah", *storage]
stage = SCRATCH / "build"
run(DEPLOY / "rootfs.sh", QUORATE, stage / "rootfs")
build = ["--isolation=chroot", "--pull-never", f"--build-context=build={stage}"]
run(*buildah, "bud", *build, "-f", DEPLOY / "Containerfile", "-t", "quorate", stage)
config = json.loads(run(*buildah, "inspect", "--type=image", "quorate"))["OCIv1"]["config"]
container = run(*buildah, "from", "--pull-never", "localhost/quorate").strip()
inside = [*buildah, "run", "--isolation=chroot", container, "--", *config["Entrypoint"]]
with background(*inside, *config["Cmd"]):
    until("the node serves", lambda: fetch("http://127.0.0.1:7201/health/serving"))
    fetch("http://127.0.0.1:7201/v1/kv/k", method="PUT", data=b"Ada")
    assert fetch("http://127.0.0.1:7201/v1/kv/k") == "Ada"
    assert run("ps", "-C", "quorate", "-o", "uid=").split() == ["65532"]
    listeners = [line.split()[3] for line in run("ss", "-Hltn").splitlines()]
    assert listeners and all(it.startswith("127.0.0.1:") for it in listeners), listeners
print("the image serves a put and a get as user 65532, only on its loopback")

assert "trusted_network" in refusal(*inside, *config["Cmd"], "--listen-http=0.0.0.0:7201")
print("without users, it does not listen beyond that")
