"""Helpers for the control plane of with-kubernetes.sh."""

import http.client
import json
import os
import ssl
from contextlib import closing
from pathlib import Path

from common import DEPLOY, SCRATCH, Failed, Object, run, volume_folder

CHART = DEPLOY / "helm"
ZONES = ["zone-a", "zone-b", "zone-c"]
LAST_VERSION, LAST_COMMIT = "0.4.0", "4d58bf61"
IS_HELM_3 = run("helm", "version", "--short").startswith("v3")
# Helm 3 has no server-side apply, and so no conflicts.
ADOPT = ["--take-ownership"] + ([] if IS_HELM_3 else ["--force-conflicts"])
_TLS = ssl.create_default_context(
    cafile=Path(os.environ["KUBECONFIG"]).parent / "certs/apiserver.crt"
)


def api(method: str, path: str, body: Object | None = None, group: str = "api") -> Object:
    """A request for an object of the default namespace. Cheaper than kubectl, for polling."""
    kind = "strategic-merge-patch+json" if method == "PATCH" else "json"
    headers = {"Authorization": "Bearer test", "Content-Type": f"application/{kind}"}
    with closing(http.client.HTTPSConnection("127.0.0.1", 6443, context=_TLS, timeout=30)) as link:
        url = f"/{group}/v1/namespaces/default/{path}"
        link.request(method, url, json.dumps(body) if body else None, headers)
        response = link.getresponse()
        text = response.read().decode()
    if response.status >= 300:
        raise Failed(f"{method} {path}: {text}")
    return json.loads(text)


def get(*what: str) -> Object:
    return json.loads(run("kubectl", "get", "-o", "json", *what))


def create(*objects: Object) -> None:
    run("kubectl", "create", "-f", "-", input="".join(map(json.dumps, objects)))


def helm(release: str, *flags: str, chart: Path = CHART, **values: object) -> list[object]:
    """The command that installs or upgrades a release."""
    settings = [f"--set-json={name}={json.dumps(value)}" for name, value in values.items()]
    return ["helm", "upgrade", "--install", release, chart, *flags, *settings]


def released_chart() -> Path:
    archive = SCRATCH / "released.tar"
    run("git", "-C", DEPLOY.parent, "archive", "-o", archive, LAST_COMMIT, "deploy/helm")
    run("tar", "-C", SCRATCH, "-xf", archive)
    return SCRATCH / "deploy/helm"


def create_volumes(storage_class: str, count: int, zone: str | None = None) -> None:
    """A storage class whose claims may grow, and volumes for them."""
    metadata = {"name": storage_class}
    kind = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": metadata}
    create(kind | {"provisioner": "none.example", "allowVolumeExpansion": True})
    spec: Object = {"capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"]}
    spec["storageClassName"] = storage_class
    if zone:
        term = {"key": "topology.kubernetes.io/zone", "operator": "In", "values": [zone]}
        spec["nodeAffinity"] = {"required": {"nodeSelectorTerms": [{"matchExpressions": [term]}]}}
    volumes = []
    for name in (f"{storage_class}-{number}" for number in range(count)):
        own = spec | {"hostPath": {"path": str(volume_folder(name))}}
        volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}}
        volumes.append(volume | {"spec": own})
    create(*volumes)


def prepare(volumes: int) -> None:
    """Enforces the restricted security profile, and creates the default storage class."""
    run("kubectl", "label", "namespace/default", "pod-security.kubernetes.io/enforce=restricted")
    create_volumes("standard", volumes)
    is_default = "storageclass.kubernetes.io/is-default-class=true"
    run("kubectl", "annotate", "storageclass/standard", is_default)
