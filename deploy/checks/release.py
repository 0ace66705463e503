"""A client's view of the release kv while kubelet.py runs it."""

import os
import ssl

from common import QUORATE, SCRATCH, run, until
from control_plane import api, get
from hosts import address, endpoint
from pods import decoded


def secret(name: str) -> dict[str, str]:
    return decoded(api("GET", f"secrets/{name}"))


def log_in(ca_secret: str) -> None:
    """Points the command line at pod 1, as the admin. The other names do not resolve here."""
    (SCRATCH / "ca.crt").write_text(secret(ca_secret)["ca.crt"])
    os.environ["QUORATE_TLS_CA"] = str(SCRATCH / "ca.crt")
    os.environ["QUORATE_TOKEN"] = secret("kv-user-admin")["token"]
    os.environ["QUORATE_CLUSTER"] = endpoint(1, 7101)
    os.environ["QUORATE_SINGLE_ADDRESS"] = "true"


def await_members(*ids: int) -> None:
    """Waits for the end of the rollout, and for a cluster of exactly these members."""

    def is_rolled_out() -> bool:
        found = get("statefulset/kv")
        status, replicas = found["status"], found["spec"]["replicas"]
        counts = [status.get(it) for it in ["replicas", "updatedReplicas", "readyReplicas"]]
        is_seen = status.get("observedGeneration") == found["metadata"]["generation"]
        return is_seen and counts == [replicas] * 3

    until("the rollout ends", is_rolled_out)
    nodes = [f"n{it}" for it in ids]
    assert run(QUORATE, "cluster", "wait", *nodes) == f"ready: {', '.join(nodes)}\n"


def await_certificate(pod: int, certificate: str) -> None:
    def is_shown() -> bool:
        return ssl.get_server_certificate((address(pod), 7201), timeout=10) == certificate

    until(f"pod {pod} shows its new certificate", is_shown)
