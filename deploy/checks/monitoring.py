"""Lints a node's metrics, and runs the dashboard's queries in a Prometheus that scrapes it."""

import json
import re
from urllib.parse import urlencode

from common import DEPLOY, QUORATE, SCRATCH, background, fetch, refusal, until

# The laboratory reads these. Each has a twin in seconds.
OLD_NAMES = {"quorate_engine_slowed_us_total", "quorate_engine_stalled_us_total"}
VARIABLES = {"$job": "quorate", "$instance": ".*", "$__rate_interval": "1m"}


def query(expression):
    for name, value in VARIABLES.items():
        expression = expression.replace(name, value)
    answer = fetch("http://127.0.0.1:9090/api/v1/query?" + urlencode({"query": expression}))
    return json.loads(answer)["data"]["result"]


targets = [{"targets": ["127.0.0.1:7201"]}]
job = {"job_name": "quorate", "scrape_interval": "1s", "static_configs": targets}
(SCRATCH / "prometheus.yml").write_text(json.dumps({"scrape_configs": [job]}))
prometheus = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb"]
with background(QUORATE, "dev", "--data=dev"), background(*prometheus, "--log.level=error"):
    until("a put succeeds", lambda: fetch("http://127.0.0.1:7201/v1/kv/k", method="PUT", data=b"v"))
    metrics = fetch("http://127.0.0.1:7201/metrics", headers={"Accept": "text/plain"})
    findings = refusal("promtool", "check", "metrics", input=metrics).strip().splitlines()[1:]
    assert {finding.split()[0] for finding in findings} == OLD_NAMES, findings
    print(f"promtool accepts {metrics.count('# TYPE')} metrics, except for two old names")

    for name in re.findall(r"quorate_\w+", (DEPLOY / "monitoring/alerts.yaml").read_text()):
        assert re.search(rf"\b{name}\b", metrics), f"an alert uses the unknown metric {name}"
    panels = json.loads((DEPLOY / "monitoring/dashboard.json").read_text())["panels"]
    expressions = [target["expr"] for panel in panels for target in panel["targets"]]
    for expression in expressions:
        until(f"data for {expression}", lambda: query(expression))
    print(f"all {len(expressions)} dashboard queries return data")
