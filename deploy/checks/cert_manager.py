"""Runs the chart on an IPv6-only network, with certificates issued as cert-manager issues them."""

import kubelet
from authority import Authority, new_key
from common import QUORATE, Object, run, until
from control_plane import api, create, get, helm, prepare
from hosts import create_network
from release import await_certificate, await_members, log_in, secret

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


def issue(pod: int, renews: bool = False) -> None:
    spec = get(f"certificate/kv-{pod}")["spec"]
    name = spec["secretName"]
    keeps_key = renews and spec["privateKey"].get("rotationPolicy") == "Never"
    key = secret(name)["tls.key"] if keeps_key else new_key()
    usages = [USAGES[it] for it in spec["usages"] if it in USAGES]
    certificate = authority.issue(key, spec["dnsNames"], spec["ipAddresses"], usages)
    files = {"tls.key": key, "tls.crt": certificate, "ca.crt": authority.certificate}
    body = {"metadata": {"name": name}, "type": "kubernetes.io/tls", "stringData": files}
    api("PUT", f"secrets/{name}", body) if renews else api("POST", "secrets", body)


prepare(volumes=4)
define_certificates()
create_network(ipv6=True)
authority = Authority("issuer")
with kubelet.running() as node:
    run(*helm("kv", ipv6=True, credentials={"certManager": {"issuerRef": {"name": "own"}}}))
    for number in [1, 2, 3]:
        issue(number)
    log_in("kv-1-tls")
    await_members(1, 2, 3)
    run(QUORATE, "put", "k", "Ada", "--level=all")
    print("the cluster forms over IPv6, with a Secret for each certificate")

    before = node.processes()
    for number in [1, 2, 3]:
        issue(number, renews=True)
        await_certificate(number, secret(f"kv-{number}-tls")["tls.crt"])
    run(*helm("kv", "--reuse-values", replicas=4))
    until("the new pod waits for its key", lambda: node.failures("kv-4"))
    issue(4)
    await_members(1, 2, 3, 4)
    assert before.items() < node.processes().items()
    print("renewals and a new pod, whose certificate comes late, restart no node")

    # The guard checks only what restarts pods.
    run(*helm("kv", "--reuse-values", podAnnotations={"restart": "1"}))
    await_members(1, 2, 3, 4)
    run("helm", "rollback", "kv")
    print("the guard passes over IPv6")
