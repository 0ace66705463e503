"""Installs and upgrades the chart on a real control plane. No pod starts."""

import json

from common import DEPLOY, Object, refusal, run, until
from control_plane import ADOPT, ZONES, create, create_volumes, get, helm, prepare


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


def claims(release: str) -> list[Object]:
    return get("pvc", "-l", f"app.kubernetes.io/instance={release}")["items"]


def sizes(release: str) -> list[str]:
    return [claim["spec"]["resources"]["requests"]["storage"] for claim in claims(release)]


def credentials() -> list[Object]:
    return [get(f"secret/kv-user-{user}")["data"] for user in ["admin", "monitor", "shop"]]


def revision_after(*flags: str, **values: object) -> int:
    command = helm("kv", "--reuse-values", "--no-hooks", "--output=json", *flags, **values)
    return int(json.loads(run(*command))["version"])


def restorable(*revisions: int) -> list[int]:
    """Those whose rollback job would find its key. upgrades.py runs such jobs."""
    keys = get("configmap/kv-credentials")["data"]
    hooks = {it: run("helm", "get", "hooks", "kv", "--revision", it) for it in revisions}
    return [it for it in revisions if any(key in hooks[it] for key in keys)]


def create_node(zone: str) -> None:
    name = zone.replace("zone", "node")
    labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone}
    status = {"capacity": {"cpu": "16", "memory": "64Gi", "pods": "110"}}
    metadata = {"name": name, "labels": labels}
    create({"apiVersion": "v1", "kind": "Node", "metadata": metadata, "status": status})
    run("kubectl", "taint", "node", name, "node.kubernetes.io/not-ready-")


prepare(volumes=10)
for zone in ZONES:
    create_node(zone)
    create_volumes(zone, 2, zone)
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
renewed = {f"n{number}.crt" for number in range(1, 5)}
assert changed_since(before) == renewed, changed_since(before)
run(*helm("kv", "--no-hooks", replicas=4, credentials={"keyGeneration": 2}))
keys = {f"n{number}.key" for number in range(1, 5)}
assert changed_since(before) == renewed | keys | {"pod"}, changed_since(before)
print("a renewal changes only the certificates; new keys restart the pods")

assert "founders cannot change" in refusal(*helm("kv", replicas=4, founders=4))
assert "at least founders" in refusal(*helm("kv", replicas=2))
assert "replicaCount" in refusal(*helm("kv", replicaCount=5))
assert "cluster set n=" in refusal(*helm("kv", replicas=4, cluster={"replication": {"n": 2}}))
other = {"strategies": {"conflict": {"vector_clock": {}}}}
assert "conflict cannot change" in refusal(*helm("kv", replicas=4, cluster=other))
bare_n = "cluster: {replication: {n: 2}}"
assert '{"n":2}' in run("helm", "template", DEPLOY / "helm", "-f", "-", input=bare_n)
print("unsafe and unknown values are refused")

for mistake, users in {
    "role": {"shop": {"grants": [{"role": "readwrite", "prefix": "cart:"}]}},
    "prefx": {"shop": {"grants": [{"role": "write", "prefx": "cart:"}]}},
    "prefix": {"shop": {"grants": [{"role": "write", "prefix": 1}]}},
    "grnts": {"shop": {"grnts": []}},
    "Shop": {"Shop": {}},
    "n1": {"n1": {}},
}.items():
    said = refusal(*helm("kv", "--reset-then-reuse-values", "--no-hooks", users=users))
    assert "schema" in said and mistake in said, said
print("users that a node would reject are refused")

shop = {"shop": {"grants": [{"role": "write", "prefix": "cart:"}]}}
run(*helm("kv", "--reuse-values", "--no-hooks", users=shop))
token = get("secret/kv-user-shop")["data"]["token"]
assert "users.shop.revoked=true" in refusal(*helm("kv", replicas=4))
assert "omits monitor" in refusal(*helm("kv", "--set=users.monitor=null", replicas=4, users=shop))
assert get("secret/kv-user-shop")["data"]["token"] == token
run(*helm("kv", "--reuse-values", "--no-hooks", "--set=users.shop.revoked=true"))
assert "kv-user-shop" not in run("kubectl", "get", "secrets")
run(*helm("kv", "--no-hooks", replicas=4, credentials={"keyGeneration": 2}, users=shop))
assert get("secret/kv-user-shop")["data"]["token"] != token
print("a user loses its token only when it is revoked, and then for good")

first = revision_after()
added = revision_after(users={"app": {"grants": [{"role": "read"}, {"role": "write"}]}})
renewal = revision_after(credentials={"generation": 3})
assert restorable(first, added, renewal) == [first, added, renewal]
narrowed = revision_after(users={"app": {"grants": [{"role": "read"}]}})
assert restorable(first, added, narrowed) == [first, narrowed]
run("helm", "rollback", "--no-hooks", "kv", first)
assert restorable(first, narrowed) == [first]
before_change = first
for deleted, change in [
    ("kv-user-shop", {}),
    ("kv-ca", {}),
    (None, {"keyGeneration": 3}),
    (None, {"existingSecret": "own"}),
    (None, {"existingSecret": "", "keyGeneration": 2}),
]:
    if deleted:
        run("kubectl", "delete", "secret", deleted)
    changed = revision_after(credentials=change)
    assert restorable(before_change, changed) == [changed], (deleted, change)
    before_change = changed
print("no rollback may restore a grant, token, CA, key or Secret that has been withdrawn")

template = ["helm", "template", DEPLOY / "helm"]
said = refusal(*template, "--set=credentials.existingSecret=own,users.admin.revoked=true")
assert "quorate users remove" in said, said
opened = run(*template, "--set=cluster.users=,cluster.tls=null", "-s", "templates/config.yaml")
assert opened.count('"users":"../certs/users.yaml"') == 3, opened
print("no value turns access control off, or only seems to revoke a user")

before = state()
run(*helm("kv", "--reuse-values", "--no-hooks", replicas=5, storage={"size": "0.5Ti"}))
run(*helm("kv", "--reuse-values", "--no-hooks", storage={"size": "30Gi"}))
assert sizes("kv") == ["512Gi"] * 5, sizes("kv")
assert "pod" not in changed_since(before)
print("claims grow without a restart, and never shrink")

before = credentials(), [claim["metadata"]["uid"] for claim in claims("kv")]
run("helm", "uninstall", "kv")
assert "omits shop" in refusal(*helm("kv", replicas=5))
run(*helm("kv", replicas=5, users=shop))
assert (credentials(), [claim["metadata"]["uid"] for claim in claims("kv")]) == before
print("the claims, the CA and the tokens outlive the release")

labels = {"app.kubernetes.io/instance": "old"}
spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "20Gi"}}}
for number in range(1, 4):
    metadata = {"name": f"data-old-{number}", "labels": labels}
    kind = {"apiVersion": "v1", "kind": "PersistentVolumeClaim"}
    create(kind | {"metadata": metadata, "spec": spec})
run(*helm("old"))
zones_of("old", 3)
assert "cannot be imported" in refusal(*helm("old", storage={"size": "40Gi"}))
run(*helm("old", *ADOPT, storage={"size": "40Gi"}))
run(*helm("old", storage={"size": "50Gi"}))
assert sizes("old") == ["50Gi"] * 3, sizes("old")
print("claims that Helm has not created grow once it has adopted them")

zones = [{"name": zone, "storageClass": zone} for zone in ZONES]
service = {"type": "NodePort", "nodePorts": {"grpc": 30101, "http": 30201, "redis": 30379}}
own = {"existingSecret": "own"}
run(*helm("pinned", replicas=5, zones=zones, service=service, credentials=own, ids={"5": 15}))
assert zones_of("pinned", 5) == (ZONES * 2)[:5]
assert '"id":15,"rack":"zone-b"' in get("configmap/pinned")["data"]["pinned-5.yaml"]
print("with zones, each pod is scheduled in the zone that is its rack")

# As in deploy/aws: machines with two cores, of which some are reserved.
for release in ["kv", "old", "pinned"]:
    run("helm", "uninstall", release)
small = json.dumps({"status": {"allocatable": {"cpu": "1930m", "memory": "3Gi"}}})
for zone in "abc":
    run("kubectl", "patch", f"node/node-{zone}", "--subresource=status", "-p", small)
run("kubectl", "taint", "node", "node-a", "dedicated=quorate:NoSchedule")
run("kubectl", "delete", "pods", "--all", "--force")
run("kubectl", "apply", "-f", DEPLOY / "agents.yaml")
agents = ["pods", "-l", "app.kubernetes.io/name=quorate-agent", "--field-selector=spec.nodeName!="]
until("three agents are scheduled", lambda: len(get(*agents)["items"]) == 3)
print("the agents fit machines with two cores, also reserved ones")
