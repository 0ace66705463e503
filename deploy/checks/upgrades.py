"""Takes a running cluster from the last release through upgrades and rollbacks.

All later images hold the local binary, whatever their tag.
"""

import json
import os
from pathlib import Path

import containers
from authority import Authority, new_key
from common import QUORATE, SCRATCH, Failed, refusal, run, until
from containers import crash, failed_checks, recover, running
from control_plane import IS_HELM_3, api, get, prepare, released_chart
from release import await_certificate, await_members, helm, host, log_in, secret, upgrade

GUARD = {"timeoutSeconds": 5}
DOWN, DROPPED = "needs-all-members-up", "must-keep-all-members"
WITHDRAWN = "would-restore-credentials"
ATOMIC = ["--atomic" if IS_HELM_3 else "--rollback-on-failure", "--timeout=40s"]


def revision() -> int:
    return json.loads(run("helm", "history", "kv", "-o", "json"))[-1]["revision"]


def assert_refused(rule: str, command: list[object]) -> None:
    def state() -> list[object]:
        files = [api("GET", "configmaps/kv"), secret("kv-nodes")]
        return [get("statefulset/kv")["spec"], files, running()]

    before = state()
    said = refusal(*command)
    assert rule in said, said
    assert state() == before
    # Helm leaves a refused rollback pending, and then refuses upgrades.
    run("kubectl", "delete", "secret", "-l", "owner=helm,name=kv,status=pending-rollback")


def upgrade_in_place() -> None:
    run(*helm(chart=released_chart()))
    log_in("kv-user-admin")
    await_members(1, 2, 3)
    run(QUORATE, "put", "k", "Ada")
    run(*upgrade())
    # Its container restarts with the new node file and Secret before the pod is replaced.
    files = Path(f"/proc/{containers.process_id('kv-1')}/root/etc/quorate")
    new = api("GET", "configmaps/kv")["data"]["kv-1.yaml"]
    until("kv-1 sees its new file", lambda: (files / "config/kv-1.yaml").read_text() == new)
    crash("kv-1")
    recover("kv-1")
    await_members(1, 2, 3)
    assert run(QUORATE, "get", "k", "--level=all").startswith("Ada")
    print("the last release upgrades in place, with its data, CA and tokens")

    assert_refused("could restore withdrawn credentials", ["helm", "rollback", "kv", 1])
    print("a rollback to its revisions, which do not check their credentials, is refused")

    for number in [1, 2, 3]:
        files = Path(f"/proc/{containers.process_id(f'kv-{number}')}/root/etc").rglob("*")
        keys = [text for it in files if it.is_file() and "PRIVATE KEY" in (text := it.read_text())]
        assert keys == [secret("kv-nodes")[f"n{number}.key"]]
        data = Path(f"/proc/{containers.process_id(f'kv-{number}')}/root/var/lib/quorate/n{number}")
        assert data.stat().st_mode & 0o077 == 0
    print("a node's container sees only its own key, and its old data folder has become private")


def guard_credentials() -> None:
    def is_admitted(*flags: object, token: str = "") -> bool:
        others = {name: it for name, it in os.environ.items() if name != "QUORATE_TOKEN"}
        env = others | {"QUORATE_TOKEN": token} if token else others
        try:
            for pod in [1, 2, 3]:
                node = [f"--cluster={host(pod)}:7101", "--single-address"]
                run(QUORATE, "get", "k", *node, *flags, env=env)
        except Failed:
            return False
        return True

    authority, key, chain = Authority("chart"), SCRATCH / "app.key", SCRATCH / "app.crt"
    authority.become(secret("kv-ca")["ca.crt"], secret("kv-ca")["ca.key"])
    key.write_text(new_key())
    names = ["app.user.quorate.internal"]
    chain.write_text(authority.issue(key.read_text(), names, [], ["clientAuth"]))
    certificate = [f"--tls-cert={chain}", f"--tls-key={key}"]
    run(*upgrade(users={"app": {"grants": [{"role": "read"}]}}))
    granted, token = revision(), secret("kv-user-app")["token"]
    until("the user is admitted", lambda: is_admitted(token=token) and is_admitted(*certificate))

    run(*upgrade("--no-hooks", "--set=users.app.revoked=true"))
    assert_refused(WITHDRAWN, ["helm", "rollback", "kv", granted])
    print("a rollback that would restore a revoked token is refused")

    run(*upgrade("--set=users.app.revoked=false"))
    until("its new token works", lambda: is_admitted(token=secret("kv-user-app")["token"]))
    assert not is_admitted(token=token) and not is_admitted(*certificate)
    run(*upgrade("--set=users.app.revoked=true"))
    print("a name that is used again revives neither its token nor its certificate")


def guard_members() -> int:
    """Grows the cluster, and returns the last revision with three pods."""
    before = running()
    run(*upgrade(guard=GUARD))
    small = revision()
    run(*upgrade(replicas=5))
    await_members(1, 2, 3, 4, 5)
    assert before.items() < running().items()
    assert_refused(DROPPED, helm(guard=GUARD, image={"tag": "y"}))
    assert_refused(DROPPED, upgrade(ids={"4": 14}))
    assert_refused(DROPPED, ["helm", "rollback", "kv", small])
    print("upgrades and rollbacks refuse to drop a member, or to change its id")
    return small


def guard_restarts() -> None:
    run(*upgrade())
    healthy = revision()
    assert_refused("needs-valid-settings", upgrade(cluster={"misspelt": 1}))
    print("an upgrade with an invalid setting is refused")
    crash("kv-2")
    assert_refused(DOWN, upgrade(image={"tag": "y"}))
    other_image = revision()
    assert_refused(DOWN, ["helm", "rollback", "kv", other_image])
    print("upgrades and rollbacks refuse to restart a pod while another is down")

    before = running()
    run("helm", "rollback", "kv", healthy)
    said = refusal(*upgrade(*ATOMIC, image={"tag": "y"}))
    assert f"upgrade-{DOWN}" in said and "kv-rollback" not in said, said
    assert "pending" not in run("helm", "history", "kv")
    print("a rollback that changes no pod passes meanwhile, also after a refused upgrade")

    token = secret("kv-user-admin")["token"]
    api("DELETE", "secrets/kv-user-admin")
    run(*upgrade(credentials={"generation": 2}))
    for number in [1, 3, 4, 5]:
        await_certificate(number, secret("kv-nodes")[f"n{number}.crt"])
    assert secret("kv-user-admin")["token"] != token
    log_in("kv-user-admin")
    until("the new token works", lambda: run(QUORATE, "get", "k").startswith("Ada"))
    assert "token" in refusal(QUORATE, "get", "k", env=os.environ | {"QUORATE_TOKEN": token})
    assert running() == before
    print("meanwhile, new certificates and a new token take effect without a restart")

    run(*upgrade("--no-hooks", cluster={"misspelt": 1}))
    until("the last pod fails its check", lambda: failed_checks("kv-5"))
    run(*helm(replicas=5, guard=GUARD, credentials={"generation": 2}))
    recover("kv-2")
    await_members(1, 2, 3, 4, 5)
    del before["kv-5"]
    assert before.items() < running().items()
    print("--no-hooks overrides the guard; a bad setting stops one pod, and can be taken back")


def shrink(small: int) -> None:
    run(QUORATE, "cluster", "leave", "n5")
    assert_refused(DROPPED, ["helm", "rollback", "kv", small])
    assert_refused("lower-replicas-or-set-ids", upgrade(image={"tag": "y"}))
    print("an upgrade whose rollout would end at the pod of a node that has left is refused")
    run(*upgrade(replicas=4))
    await_members(1, 2, 3, 4)
    print("a pod can be dropped once its node has left")

    run(QUORATE, "cluster", "leave", "n1")
    run(*upgrade(ids={"1": 11}))
    await_members(2, 3, 4, 11)
    assert run(QUORATE, "get", "k", "--level=all").startswith("Ada")
    print("the first founder leaves, and returns with a new id")

    current = revision()
    run(*upgrade(users={"shop": {"grants": []}}))
    run("helm", "rollback", "kv", current)
    assert "shop" not in secret("kv-nodes")["users.yaml"]
    print("a rollback with the same members passes")


def guard_volumes() -> None:
    def sizes() -> set[str]:
        claims = [get(f"pvc/data-kv-{number}") for number in [1, 2, 3, 4]]
        return {claim["spec"]["resources"]["requests"]["storage"] for claim in claims}

    run(*upgrade(storage={"size": "30Gi"}))
    small = revision()
    run(*upgrade(storage={"size": "40Gi"}, service={"annotations": {"new": "yes"}}))
    large = revision()
    assert_refused("volumes-grew-use-upgrade", ["helm", "rollback", "kv", small])
    assert "new" in get("service/kv")["metadata"]["annotations"]
    values = run("helm", "get", "values", "kv", "--revision", small, "-o", "yaml")
    run(*helm("--reset-values", "-f", "-"), input=values)
    assert "new" not in get("service/kv")["metadata"]["annotations"] and sizes() == {"40Gi"}
    print("a rollback to smaller volumes is refused; an upgrade with its values passes")

    run("kubectl", "patch", "storageclass/standard", "-p", '{"allowVolumeExpansion": false}')
    refusal(*upgrade(storage={"size": "50Gi"}))
    run("helm", "rollback", "kv", large)
    assert sizes() == {"40Gi"}
    print("a growth that has failed can be rolled back")


def correct_mistake() -> None:
    def await_ready(count: int) -> None:
        until("pods are ready", lambda: get("statefulset/kv")["status"]["readyReplicas"] == count)

    def shop(role: str) -> dict[str, object]:
        return {"shop": {"grants": [{"role": role}]}}

    earlier = revision()
    crash("kv-4")
    await_ready(3)
    assert_refused(DOWN, upgrade(image={"tag": "y"}))
    run(*upgrade("--no-hooks", image={"tag": "y"}))
    crash("kv-1")
    await_ready(2)
    assert_refused(DOWN, upgrade(image={"tag": "z"}))
    recover("kv-1")
    await_ready(3)
    print("the guard excuses only a pod at which a rollout has stalled")

    run(*upgrade("--no-hooks", "--skip-schema-validation", users=shop("readwrite")))
    run("kubectl", "delete", "pod", "kv-4")
    recover("kv-4")
    until("the last pod fails its check", lambda: failed_checks("kv-4"))
    run(*upgrade(users=shop("write")))
    await_members(2, 3, 4, 11)
    print("an upgrade that corrects the mistake passes, and the rollout goes on")

    run("helm", "rollback", "kv", earlier)
    assert "quorate:y" not in json.dumps(get("statefulset/kv")["spec"])
    print("a rollback that restarts the pods passes while all members are up")


# The checks roll back further than the ten revisions that Helm keeps by default.
os.environ["HELM_MAX_HISTORY"] = "0"
prepare(volumes=5)
containers.import_images("y", "z")
containers.import_last_release()
upgrade_in_place()
guard_credentials()
three_pods = guard_members()
guard_restarts()
shrink(three_pods)
guard_volumes()
correct_mistake()
