"""Runs the chart's rendered pods in network namespaces, behind HAProxy and under load."""

import base64
import http.client
import itertools
import json
import os
import re
import signal
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import yaml

from common import DEPLOY, QUORATE, SCRATCH, Failed, background, fetch, refusal, run, until
from hosts import Host, create_network, volume

PODS = 5
VALUES = {"replicas": PODS, "users": {"app": {"grants": [{"role": "write", "prefix": "app:"}]}}}
BALANCER = "127.0.0.1"
CA = SCRATCH / "ca.crt"


def render():
    text = run("helm", "template", "kv", DEPLOY / "helm", "-f", "-", input=json.dumps(VALUES))
    return {(it["kind"], it["metadata"]["name"]): it for it in yaml.safe_load_all(text) if it}


def secret(chart, name):
    return {key: base64.b64decode(it).decode() for key, it in chart["Secret", name]["data"].items()}


def write_volume(name, files):
    for file, text in files.items():
        (volume(name) / file).write_text(text)


def run_init_job() -> None:
    [container] = CHART["Job", "kv-init-1"]["spec"]["template"]["spec"]["containers"]
    pod = Host(PODS + 1, NAMES, container["command"], {})
    for mount in container["volumeMounts"]:
        pod.mount(volume(mount["name"]), mount["mountPath"], mount["readOnly"])
    pod.start()
    pod.wait()


def create_pod(number):
    [variable] = CONTAINER["env"]
    assert variable["valueFrom"] == {"fieldRef": {"fieldPath": "metadata.name"}}
    command = [it.replace(f"$({variable['name']})", f"kv-{number}") for it in CONTAINER["command"]]
    pod = Host(number, NAMES, command, {})
    for mount in CONTAINER["volumeMounts"]:
        is_shared = mount.get("readOnly", False)
        name = mount["name"] if is_shared else f"{mount['name']}-{number}"
        pod.mount(volume(name), mount["mountPath"], is_shared)
    pod.start()
    return pod


def await_probes(pod):
    ports = {port["name"]: port["containerPort"] for port in CONTAINER["ports"]}
    for probe in ["startupProbe", "livenessProbe", "readinessProbe"]:
        get = CONTAINER[probe]["httpGet"]
        until(probe, lambda: fetch(f"http://{pod.address}:{ports[get['port']]}{get['path']}"))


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
    certificates = {name: text for name, text in NEXT.items() if re.match(r"n\d", name)}
    steps = [{"ca.crt": CA.read_text()}, certificates, {"ca.crt": NEXT["ca.crt"]}]
    for count, files in enumerate(steps, 1):
        write_volume("certs", files)
        for pod in pods:
            pod.process.send_signal(signal.SIGHUP)
            until("it reloads", lambda: pod.log.read_text().count("reloaded cert") == count)
    for number, pod in enumerate(pods, 1):
        assert ssl.get_server_certificate((pod.address, 7201)) == NEXT[f"n{number}.crt"]


def operate(pods):
    finish_step("start")
    rotate(pods)
    finish_step("new CA and certificates by SIGHUP")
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


# Each rendering has a new CA.
CHART, NEXT = render(), secret(render(), "kv-nodes")
SET = CHART["StatefulSet", "kv"]["spec"]
NAMES = [f"kv-{n}.{SET['serviceName']}.default.svc.cluster.local" for n in range(1, PODS + 1)]
[CONTAINER] = SET["template"]["spec"]["containers"]
TOKEN = secret(CHART, "kv-user-app")["token"]
CA.write_text(secret(CHART, "kv-user-app")["ca.crt"] + NEXT["ca.crt"])
TLS = ssl.create_default_context(cafile=CA)
os.environ.update(QUORATE_TLS_CA=str(CA), QUORATE_TOKEN=secret(CHART, "kv-user-admin")["token"])
os.environ["QUORATE_CLUSTER"] = f"{BALANCER}:7101"
done, acknowledged, errors = threading.Event(), [], []

create_network()
for source in SET["template"]["spec"]["volumes"]:
    if "secret" in source:
        write_volume(source["name"], secret(CHART, source["secret"]["secretName"]))
    else:
        write_volume(source["name"], CHART["ConfigMap", source["configMap"]["name"]]["data"])
balancer = re.sub(r"n(\d):", r"192.0.2.\1:", (DEPLOY / "haproxy.cfg").read_text())
(SCRATCH / "haproxy.cfg").write_text(balancer)

try:
    founders = [create_pod(number) for number in [1, 2, 3]]
    run_init_job()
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
