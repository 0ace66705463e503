"""Installs and upgrades the chart on a real control plane. No pod starts."""

import json

from common import DEPLOY, refusal, run, until

ZONES = ["zone-a", "zone-b", "zone-c"]


def get(*what):
    return json.loads(run("kubectl", "get", "-o", "json", *what))


def helm(release, **values):
    settings = [f"--set-json={name}={json.dumps(value)}" for name, value in values.items()]
    return "helm", "upgrade", "--install", release, DEPLOY / "helm", *settings


def volume(number, zone):
    spec = {"capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"]}
    spec["csi"] = {"driver": "none.example", "volumeHandle": str(number)}
    if zone:
        term = {"key": "topology.kubernetes.io/zone", "operator": "In", "values": [zone]}
        spec["nodeAffinity"] = {"required": {"nodeSelectorTerms": [{"matchExpressions": [term]}]}}
        spec["storageClassName"] = zone
    metadata = {"name": f"v{number}"}
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": metadata, "spec": spec}


def zones_of(release, count):
    def scheduled():
        pods = get("pods", "-l", f"app.kubernetes.io/instance={release}")["items"]
        return [pod["spec"]["nodeName"] for pod in pods if "nodeName" in pod["spec"]]

    until(f"{count} pods are scheduled", lambda: len(scheduled()) == count)
    return [node.replace("node", "zone") for node in scheduled()]


def evict(call, pod):
    body = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
    path = f"/api/v1/namespaces/default/pods/{pod}/eviction"
    return call("kubectl", "create", "--raw", path, "-f", "-", input=json.dumps(body))


def state():
    files = get("secret/kv-nodes")["data"] | get("configmap/kv")["data"]
    return files | {"pod": get("statefulset/kv")["spec"]["template"]}


def changed_since(before):
    return {name for name, value in state().items() if before.get(name) != value}


run("kubectl", "label", "namespace/default", "pod-security.kubernetes.io/enforce=restricted")
volumes = [json.dumps(volume(*entry)) for entry in enumerate([None] * 4 + ZONES * 2)]
run("kubectl", "create", "-f", "-", input="".join(volumes))
run(*helm("kv"))
assert sorted(zones_of("kv", 3)) == ZONES
print("three pods pass the restricted security profile, and are spread over three zones")

before = state()
run(*helm("kv", replicas=4))
zones_of("kv", 4)
assert changed_since(before) == {"kv-4.yaml", "n4.crt", "n4.key"}, changed_since(before)
print("raising replicas adds a pod, and changes nothing for the others")


def init_pods() -> list[str]:
    pods = get("pods", "-l", "job-name=kv-init-2")["items"]
    return [f"pod/{pod['metadata']['name']}" for pod in pods]


until("the unfinished init job is replaced", init_pods)
succeeded = json.dumps({"status": {"phase": "Succeeded"}})
run("kubectl", "patch", *init_pods(), "--subresource=status", "-p", succeeded)
until("the init job succeeds", lambda: get("job/kv-init-2")["status"].get("succeeded"))
run(*helm("kv", replicas=4))
assert not get("jobs")["items"]
print("upgrades keep an init job only until it has succeeded")

ready = {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
for number in range(1, 5):
    run("kubectl", "patch", f"pod/kv-{number}", "--subresource=status", "-p", json.dumps(ready))
until("one eviction is allowed", lambda: get("pdb/kv")["status"]["disruptionsAllowed"] == 1)
evict(run, "kv-1")
assert "disruption budget" in evict(refusal, "kv-2")
print("the disruption budget refuses a second eviction")

before = state()
run(*helm("kv", replicas=4, credentials={"generation": 2}))
renewed = {f"n{number}.{kind}" for number in range(1, 5) for kind in ["crt", "key"]}
assert changed_since(before) == renewed | {"pod"}, changed_since(before)
print("a renewal keeps the CA and the tokens")

assert "founders cannot change" in refusal(*helm("kv", replicas=4, founders=4))
assert "at least founders" in refusal(*helm("kv", replicas=2))
assert "replicaCount" in refusal(*helm("kv", replicaCount=5))
print("unsafe and unknown values are refused")

zones = [{"name": zone, "storageClass": zone} for zone in ZONES]
service = {"type": "NodePort", "nodePorts": {"grpc": 30101, "http": 30201, "redis": 30379}}
own = {"existingSecret": "own"}
run(*helm("pinned", replicas=5, zones=zones, service=service, credentials=own, ids={"5": 15}))
assert zones_of("pinned", 5) == (ZONES * 2)[:5]
assert '"id":15,"rack":"zone-b"' in get("configmap/pinned")["data"]["pinned-5.yaml"]
print("with zones, each pod is scheduled in the zone that is its rack")
