"""Under load, upgrades the last release, grows it, and renews its CA as cert-manager does.

The pods have only IPv6 addresses.
"""

import containers
from authority import Authority, new_key
from common import QUORATE, SCRATCH, Failed, Object, run, until
from control_plane import LAST_VERSION, api, create, get, prepare, released_chart
from load import under_load
from release import (
    CA,
    SERVICE,
    await_certificate,
    await_members,
    helm,
    host,
    log_in,
    secret,
    upgrade,
)

USAGES = {"server auth": "serverAuth", "client auth": "clientAuth"}


def define_certificates() -> None:
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    spec: Object = {"group": "cert-manager.io", "scope": "Namespaced", "versions": [version]}
    spec["names"] = {"kind": "Certificate", "plural": "certificates"}
    name = "certificates.cert-manager.io"
    kind = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}
    create(kind | {"metadata": {"name": name}, "spec": spec})
    run("kubectl", "wait", "--for=condition=Established", f"crd/{name}")


def issue(authority: Authority, pod: int, renews: bool = False) -> None:
    spec = get(f"certificate/kv-{pod}")["spec"]
    name = spec["secretName"]
    keeps_key = renews and spec["privateKey"].get("rotationPolicy") == "Never"
    key = secret(name)["tls.key"] if keeps_key else new_key()
    usages = [USAGES[it] for it in spec["usages"] if it in USAGES]
    certificate = authority.issue(key, spec["dnsNames"], spec["ipAddresses"], usages)
    files = {"tls.key": key, "tls.crt": certificate, "ca.crt": authority.certificate}
    body = {"metadata": {"name": name}, "type": "kubernetes.io/tls", "stringData": files}
    api("PUT", f"secrets/{name}", body) if renews else api("POST", "secrets", body)


def renew(authority: Authority, *pods: int) -> None:
    before = containers.running()
    for pod in pods:
        issue(authority, pod, renews=True)
        await_certificate(pod, secret(f"kv-{pod}-tls")["tls.crt"])
    assert containers.running() == before


def trusting(authority: Authority) -> list[int]:
    """The pods that admit a user with a certificate from this CA."""
    key, chain, pods = SCRATCH / "user.key", SCRATCH / "user.crt", []
    key.write_text(new_key())
    names = ["admin.user.quorate.internal"]
    chain.write_text(authority.issue(key.read_text(), names, [], ["clientAuth"]))
    for pod in [1, 2, 3, 4]:
        flags = [f"--cluster={host(pod)}:7101", "--single-address"]
        try:
            run(QUORATE, "put", "k", "v", *flags, f"--tls-cert={chain}", f"--tls-key={key}")
        except Failed:
            continue
        pods.append(pod)
    return pods


prepare(volumes=4)
define_certificates()
containers.import_images()
containers.import_last_release()
# A renewed CA has the same name, and another key.
first, second = Authority("issuer"), Authority("issuer")
credentials = {"certManager": {"issuerRef": {"name": "own"}}}
run(*helm(chart=released_chart(), ipv6=True, credentials=credentials))
for number in [1, 2, 3]:
    issue(first, number)
log_in("kv-1-tls")
CA.write_text(first.certificate + second.certificate)
await_members(1, 2, 3)

with under_load(SERVICE) as load:
    load.step(f"{LAST_VERSION} with its own chart, and a Secret for each certificate")
    run(*upgrade())
    await_members(1, 2, 3)
    assert LAST_VERSION not in run("kubectl", "get", "pods", "-o", "jsonpath={..spec..image}")
    load.step("the upgrade of the chart and the image")

    before = containers.running()
    renew(first, 1, 2, 3)
    run(*upgrade(replicas=4))
    until("the new pod waits for its key", lambda: containers.failed_checks("kv-4"))
    issue(first, 4)
    await_members(1, 2, 3, 4)
    assert before.items() < containers.running().items()
    load.step("renewals and a new pod, whose certificate comes late, restart no node")

    assert trusting(second) == []
    renew(second, 2, 1)
    until("all pods trust both CAs", lambda: trusting(first) == trusting(second) == [1, 2, 3, 4])
    run(*upgrade(podAnnotations={"restart": "1"}))
    await_members(1, 2, 3, 4)
    load.step("a guarded restart while half of the certificates are from a renewed CA")

    renew(second, 4, 3)
    until("no pod trusts the old CA", lambda: not trusting(first))
    assert trusting(second) == [1, 2, 3, 4]
    load.step("the old CA is dropped with its last certificate")

run("helm", "rollback", "kv")
print("the guard of a rollback passes under the renewed CA")
