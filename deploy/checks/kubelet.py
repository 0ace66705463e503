"""A stand-in for the kubelet: runs the scheduled pods of the release kv on hosts.

It updates volumes, runs init containers and probes, restarts containers and reports the status.
It ignores images, resources, lifecycle hooks and network policies.
"""

import itertools
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from common import SCRATCH, Failed, Object, run, until
from control_plane import api
from hosts import Host
from pods import Find, Missing, Pod

RESTART_DELAY_S = 1


class Worker:
    """Takes one pod through its containers."""

    def __init__(self, pod: Pod):
        self.pod = pod
        self.containers = pod.spec.get("initContainers", []) + pod.spec["containers"]
        self.host: Host | None = None
        self.phase, self.failures, self.next_start = "Pending", 0, 0.0

    def stop(self, kill: bool) -> None:
        if self.host:
            self.host.process.kill() if kill else self.host.process.terminate()
            self.host.process.wait()
            self.host.disconnect()
            self.host = None

    def advance(self, find: Find) -> None:
        with suppress(Missing):
            self.pod.update_volumes(find)
            if not self.host and time.monotonic() >= self.next_start:
                self.host = self.pod.start(self.containers[0], find)
                self.phase = "Running" if len(self.containers) == 1 else "Pending"
        if not self.host or (code := self.host.process.poll()) is None:
            return
        self.stop(kill=True)
        policy = self.pod.spec["restartPolicy"]
        if code == 0 and len(self.containers) > 1:
            self.containers.pop(0)
        elif policy == "Never" or (policy == "OnFailure" and code == 0):
            self.phase = "Failed" if code else "Succeeded"
        else:
            self.failures += 1
            self.next_start = time.monotonic() + RESTART_DELAY_S

    def is_ready(self) -> bool:
        if not self.host or self.phase != "Running":
            return False
        return "readinessProbe" not in self.containers[0] or self.pod.passes("readinessProbe")


class Kubelet:
    def __init__(self) -> None:
        # By the pod's uid.
        self.workers: dict[str, Worker] = {}
        # Names of pods that are killed, and stay down.
        self.crashed: set[str] = set()
        self.job_numbers = itertools.count(100)

    def worker(self, name: str) -> Worker:
        return {it.pod.name: it for it in list(self.workers.values())}[name]

    def failures(self, name: str) -> int:
        return sum(it.failures for it in list(self.workers.values()) if it.pod.name == name)

    def processes(self) -> dict[str, int]:
        """The process id of each running node."""
        nodes = [it for it in list(self.workers.values()) if it.pod.number < 100]
        return {it.pod.name: host.process.pid for it in nodes if (host := it.host)}

    def crash(self, name: str) -> None:
        self.crashed.add(name)
        until(f"{name} is down", lambda: name not in self.processes())

    def sync(self) -> None:
        kinds = {"Secret": "secrets?fieldSelector=type!=helm.sh/release.v1"}
        kinds["ConfigMap"] = "configmaps"
        pods = [it for it in api("GET", "pods")["items"] if "nodeName" in it["spec"]]
        objects = {
            (kind, it["metadata"]["name"]): it
            for kind, path in kinds.items()
            for it in api("GET", path)["items"]
        }
        for uid in self.workers.keys() - {it["metadata"]["uid"] for it in pods}:
            self.workers.pop(uid).stop(kill=True)
        for pod in pods:
            self.sync_pod(pod, lambda kind, name: objects.get((kind, name)))

    def sync_pod(self, pod: Object, find: Find) -> None:
        metadata = pod["metadata"]
        name, uid = metadata["name"], metadata["uid"]
        if uid not in self.workers:
            index = metadata["labels"].get("apps.kubernetes.io/pod-index")
            number = int(index or next(self.job_numbers))
            self.workers[uid] = Worker(Pod(name, number, pod["spec"]))
        worker = self.workers[uid]
        if "deletionTimestamp" in metadata:
            worker.stop(kill=False)
            with suppress(Failed):
                options = {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}}
                api("DELETE", f"pods/{name}", options)
            return
        if name in self.crashed:
            worker.stop(kill=True)
        elif worker.phase in ["Pending", "Running"]:
            worker.advance(find)
        ready = str(worker.is_ready())
        conditions = {it["type"]: it["status"] for it in pod["status"].get("conditions", [])}
        if (pod["status"]["phase"], conditions.get("Ready")) != (worker.phase, ready):
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            condition = {"type": "Ready", "status": ready, "lastTransitionTime": now}
            status = {"phase": worker.phase, "conditions": [condition]}
            # The pod may be gone.
            with suppress(Failed):
                api("PATCH", f"pods/{name}/status", {"metadata": {"uid": uid}, "status": status})


@contextmanager
def running() -> Iterator[Kubelet]:
    kubelet, done = Kubelet(), threading.Event()

    def loop() -> None:
        while not done.wait(0.3):
            kubelet.sync()

    thread = threading.Thread(target=loop)
    thread.start()
    try:
        yield kubelet
    except BaseException:
        print(run("kubectl", "get", "pods,jobs"), run("tail", *sorted(SCRATCH.glob("*.log"))))
        raise
    finally:
        done.set()
        thread.join()
