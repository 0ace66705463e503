"""Runs the chart's rendered pods in network namespaces, behind HAProxy and under load."""

import base64
import http.client
import itertools
import json
import os
import re
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import yaml

from authority import Authority
from common import DEPLOY, QUORATE, SCRATCH, Failed, Object, background, refusal, run, until
from hosts import Host, create_network
from pods import Pod, decoded

PODS = 5
VALUES = {"replicas": PODS, "users": {"app": {"grants": [{"role": "write", "prefix": "app:"}]}}}
BALANCER = "127.0.0.1"
CA = SCRATCH / "ca.crt"


def render():
    text = run("helm", "template", "kv", DEPLOY / "helm", "-f", "-", input=json.dumps(VALUES))
    return {(it["kind"], it["metadata"]["name"]): it for it in yaml.safe_load_all(text) if it}


def find(kind: str, name: str) -> Object | None:
    return CHART.get((kind, name))


def secret(name: str) -> dict[str, str]:
    return decoded(CHART["Secret", name])


def start(name: str, number: int, workload: Object) -> Host:
    pod = PODS_BY_NAME[name] = Pod(name, number, workload["spec"]["template"]["spec"])
    pod.update_volumes(find)
    for container in pod.spec.get("initContainers", []):
        host = pod.start(container, find)
        host.wait()
        host.disconnect()
    [container] = pod.spec["containers"]
    return pod.start(container, find)


def create_pod(number: int) -> Host:
    return start(f"kv-{number}", number, CHART["StatefulSet", "kv"])


def await_probes(host: Host) -> None:
    pod = PODS_BY_NAME[host.name.replace("host", "kv-")]
    for probe in ["startupProbe", "livenessProbe", "readinessProbe"]:
        until(probe, lambda: pod.passes(probe))


def check_tools(address):
    bearer = ["-H", f"Authorization: Bearer {TOKEN}"]
    curl = ["curl", "-sSf", "--noproxy", "*", "--cacert", CA, "--resolve", f"kv:7201:{address}"]
    run(*curl, *bearer, "-X", "PUT", "-d", address, "https://kv:7201/v1/kv/app:k")
    assert run(*curl, *bearer, "https://kv:7201/v1/kv/app:k") == address
    assert "401" in refusal(*curl, "https://kv:7201/v1/kv/app:k")
    assert "403" in refusal(*curl, *bearer, "https://kv:7201/v1/kv/other")

    redis = ["redis-cli", "-e", "-h", address, "-p", 6379, "--tls", "--cacert", CA, "-a", TOKEN]
    assert run(*redis, "GET", "app:k").strip() == address
    assert "NOPERM" in refusal(*redis, "GET", "other")

    grpcurl = ["grpcurl", "-cacert", CA, "-authority", "kv", "-max-time", 30, *bearer]
    target = f"{address}:7101"
    assert "quorate.v1.Store" in run(*grpcurl, target, "list")
    assert '"SERVING"' in run(*grpcurl, target, "grpc.health.v1.Health/Check")

    def read(key):
        request = json.dumps({"key": base64.b64encode(key).decode(), "get": {}})
        return *grpcurl, "-d", request, target, "quorate.v1.Store/Call"

    [found] = json.loads(run(*read(b"app:k")))["answer"]["values"]
    assert base64.b64decode(found["value"]).decode() == address
    assert "PermissionDenied" in refusal(*read(b"other"))


def over_http(method, key, body=None):
    with closing(http.client.HTTPSConnection(BALANCER, 7201, context=TLS, timeout=30)) as link:
        link.request(method, f"/v1/kv/{key}?raw", body, {"Authorization": f"Bearer {TOKEN}"})
        response = link.getresponse()
        text = response.read().decode()
    if response.status != 200:
        raise Failed(f"{key}: {response.status} {text}")
    return text


def write_until_done(name, put):
    for key in (f"app:{name}{number}" for number in itertools.count()):
        if done.wait(0.01):
            return
        try:
            put(key)
            acknowledged.append(key)
        except (OSError, Failed) as error:
            errors.append(repr(error))


def finish_step(what):
    goal = len(acknowledged) + 50
    until("writes go on", lambda: len(acknowledged) >= goal)
    print(f"{what}: {len(acknowledged)} writes acknowledged, {len(errors)} failed", flush=True)


def rotate(pods):
    certificates = {}
    for node in (f"n{number}" for number in range(1, PODS + 1)):
        names = [f"{node}.node.quorate.internal", "node.quorate.internal", "kv"]
        key, usages = secret("kv-nodes")[f"{node}.key"], ["serverAuth", "clientAuth"]
        certificates[f"{node}.crt"] = NEXT.issue(key, names, [BALANCER], usages)
    for files in [{"ca.crt": CA.read_text()}, certificates, {"ca.crt": NEXT.certificate}]:
        before = [reloads(pod) for pod in pods]
        for name, text in files.items():
            CHART["Secret", "kv-nodes"]["data"][name] = base64.b64encode(text.encode()).decode()
        for pod in PODS_BY_NAME.values():
            pod.update_volumes(find)
        for pod, count in zip(pods, before):
            until("it reloads", lambda: reloads(pod) > count)
    for number, pod in enumerate(pods, 1):
        assert ssl.get_server_certificate((pod.address, 7201)) == certificates[f"n{number}.crt"]


def reloads(pod: Host) -> int:
    return pod.log.read_text().count("reloaded ")


def operate(pods):
    finish_step("start")
    rotate(pods)
    finish_step("new CA and certificates")
    assert not errors, errors
    for pod in reversed(pods):
        pod.process.terminate()
        pod.wait()
        finish_step(f"{pod.name} stopped")
        pod.start()
        await_probes(pod)
        run(QUORATE, "cluster", "wait")
    finish_step("rolling restart")
    for pod in [create_pod(4), create_pod(5)]:
        await_probes(pod)
    finish_step(run(QUORATE, "cluster", "wait", "n4", "n5").strip())


CHART, NEXT = render(), Authority("next")
PODS_BY_NAME: dict[str, Pod] = {}
TOKEN = secret("kv-user-app")["token"]
CA.write_text(secret("kv-user-app")["ca.crt"] + NEXT.certificate)
TLS = ssl.create_default_context(cafile=CA)
os.environ.update(QUORATE_TLS_CA=str(CA), QUORATE_TOKEN=secret("kv-user-admin")["token"])
os.environ["QUORATE_CLUSTER"] = f"{BALANCER}:7101"
done, acknowledged, errors = threading.Event(), [], []

create_network()
balancer = re.sub(r"n(\d):", r"192.0.2.\1:", (DEPLOY / "haproxy.cfg").read_text())
(SCRATCH / "haproxy.cfg").write_text(balancer)

try:
    founders = [create_pod(number) for number in [1, 2, 3]]
    start("init", 100, CHART["Job", "kv-init-1"]).wait()
    for founder in founders:
        await_probes(founder)
    with background("haproxy", "-q", "-n", 256, "-f", "haproxy.cfg"), ThreadPoolExecutor(4) as pool:
        run(QUORATE, "cluster", "wait")
        for reachable in [BALANCER, *(founder.address for founder in founders)]:
            check_tools(reachable)
        print("curl, grpcurl and redis-cli work with TLS and roles, directly and through HAProxy")
        writers = [
            pool.submit(write_until_done, "http", lambda key: over_http("PUT", key, key)),
            pool.submit(write_until_done, "cli", lambda key: run(QUORATE, "put", key, key)),
        ]
        try:
            operate(founders)
        finally:
            done.set()
        for writer in writers:
            writer.result()
        assert list(pool.map(lambda key: over_http("GET", key), acknowledged)) == acknowledged
        print(f"all {len(acknowledged)} acknowledged writes were read back", *errors, sep="\n")
except BaseException:
    print(run("tail", *SCRATCH.glob("*.log")))
    raise
