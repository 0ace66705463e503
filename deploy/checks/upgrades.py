"""Takes a running cluster from the previous release's chart through upgrades and rollbacks.

All pods run the local binary, whatever their image.
"""

import json
import os

import kubelet
from common import QUORATE, refusal, run, until
from control_plane import api, get, helm, prepare, previous_chart
from hosts import create_network
from release import await_certificate, await_members, log_in, secret

GUARD = {"timeoutSeconds": 5}
DOWN, DROPPED = "needs-all-members-up", "must-keep-all-members"


def upgrade(*flags: str, **values: object) -> list[object]:
    return helm("kv", "--reuse-values", *flags, **values)


def revision() -> int:
    return json.loads(run("helm", "history", "kv", "-o", "json"))[-1]["revision"]


def assert_refused(rule: str, command: list[object]) -> None:
    before = get("statefulset/kv")["spec"], api("GET", "configmaps/kv"), node.processes()
    said = refusal(*command)
    assert rule in said, said
    assert (get("statefulset/kv")["spec"], api("GET", "configmaps/kv"), node.processes()) == before
    # Helm leaves a refused rollback pending, and then refuses upgrades.
    run("kubectl", "delete", "secret", "-l", "owner=helm,name=kv,status=pending-rollback")


def upgrade_in_place() -> None:
    run(*helm("kv", chart=previous_chart()))
    log_in("kv-user-admin")
    await_members(1, 2, 3)
    run(QUORATE, "put", "k", "Ada")
    run(*upgrade())
    # Its container restarts with the new node file and Secret before the pod is replaced.
    node.crash("kv-1")
    node.crashed.clear()
    await_members(1, 2, 3)
    assert run(QUORATE, "get", "k", "--level=all").startswith("Ada")
    assert [it["metadata"]["name"] for it in get("networkpolicies")["items"]] == ["kv"]
    print("the previous chart upgrades in place, with its data, CA and tokens")

    for number in [1, 2, 3]:
        files = (node.worker(f"kv-{number}").host.root / "etc").rglob("*")
        keys = [text for it in files if it.is_file() and "PRIVATE KEY" in (text := it.read_text())]
        assert keys == [secret("kv-nodes")[f"n{number}.key"]]
    print("a node's container sees only its own key")


def guard_members() -> int:
    """Grows the cluster, and returns the last revision with three pods."""
    before = node.processes()
    run(*upgrade(guard=GUARD))
    small = revision()
    run(*upgrade(replicas=5))
    await_members(1, 2, 3, 4, 5)
    assert before.items() < node.processes().items()
    assert_refused(DROPPED, helm("kv", guard=GUARD, image={"tag": "y"}))
    assert_refused(DROPPED, upgrade(ids={"4": 14}))
    assert_refused(DROPPED, ["helm", "rollback", "kv", small])
    print("upgrades and rollbacks refuse to drop a member, or to change its id")
    return small


def guard_restarts() -> None:
    run(*upgrade())
    healthy = revision()
    assert_refused("needs-valid-settings", upgrade(cluster={"misspelt": 1}))
    print("an upgrade with an invalid setting is refused")
    node.crash("kv-2")
    assert_refused(DOWN, upgrade(image={"tag": "y"}))
    assert_refused(DOWN, ["helm", "rollback", "kv", healthy])
    print("upgrades and rollbacks refuse to restart a pod while another is down")

    before, token = node.processes(), secret("kv-user-admin")["token"]
    api("DELETE", "secrets/kv-user-admin")
    run(*upgrade(credentials={"generation": 2}))
    for number in [1, 3, 4, 5]:
        await_certificate(number, secret("kv-nodes")[f"n{number}.crt"])
    assert secret("kv-user-admin")["token"] != token
    log_in("kv-user-admin")
    until("the new token works", lambda: run(QUORATE, "get", "k").startswith("Ada"))
    assert "token" in refusal(QUORATE, "get", "k", env=os.environ | {"QUORATE_TOKEN": token})
    assert node.processes() == before
    print("meanwhile, new certificates and a new token take effect without a restart")

    run(*upgrade("--no-hooks", cluster={"misspelt": 1}))
    until("the last pod fails its check", lambda: node.failures("kv-5"))
    run(*helm("kv", replicas=5, guard=GUARD, credentials={"generation": 2}))
    node.crashed.clear()
    await_members(1, 2, 3, 4, 5)
    del before["kv-5"]
    assert before.items() < node.processes().items()
    print("--no-hooks overrides the guard; a bad setting stops one pod, and can be taken back")


def shrink(small: int) -> None:
    run(QUORATE, "cluster", "leave", "n5")
    assert_refused(DROPPED, ["helm", "rollback", "kv", small])
    run(*upgrade(replicas=4))
    await_members(1, 2, 3, 4)
    print("a pod can be dropped once its node has left")

    run(QUORATE, "cluster", "leave", "n2")
    run(*upgrade(ids={"2": 12}))
    await_members(1, 3, 4, 12)
    assert run(QUORATE, "get", "k", "--level=all").startswith("Ada")
    print("a founder that has left returns with a new id")

    current = revision()
    run(*upgrade(users={"shop": {"grants": []}}))
    run("helm", "rollback", "kv", current)
    assert "shop" not in secret("kv-nodes")["users.yaml"]
    print("a rollback with the same members passes")


prepare(volumes=5)
create_network()
with kubelet.running() as node:
    upgrade_in_place()
    three_pods = guard_members()
    guard_restarts()
    shrink(three_pods)
