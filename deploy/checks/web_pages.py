"""Lets pages in headless Chromium try to use a node without users."""

import json
import shutil
import sys
import threading
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import islice
from pathlib import Path

from common import HANG_LIMIT_S, QUORATE, background, fetch, run
from playwright.sync_api import Page, expect, sync_playwright

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests" / "upgrade"))
from nodes import free_addresses  # type: ignore[import-not-found]  # noqa: E402

GRPC, HTTP, REDIS = islice(free_addresses(), 3)
PORT = HTTP.split(":")[1]
SCRIPT = "window.hasRun = true"
POST = """([url, body]) =>
  fetch(url, {method: 'POST', mode: 'no-cors', body}).then(() => {}, () => {})"""
LOAD = """(src) => new Promise((done) => document.head.append(
  Object.assign(document.createElement('script'), {src, onload: done, onerror: done})))"""


class Site(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(f'<a href="http://{HTTP}/">status</a>'.encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


def put(key: str, value: str, kind: str) -> None:
    url = f"http://{HTTP}/v1/kv/{key}?raw"
    fetch(url, method="PUT", data=value.encode(), headers={"Content-Type": kind})


def from_another_origin(page: Page, site: str) -> None:
    page.goto(site)
    batch = json.dumps({"requests": [{"op": "delete", "key": "k"}]})
    # Under a name, the browser sends `Origin` but no `Sec-Fetch-Site`.
    for node in [HTTP, f"kv.test:{PORT}"]:
        page.evaluate(POST, [f"http://{node}/v1/batch", batch])
        page.evaluate(LOAD, f"http://{node}/v1/kv/script")
    for port in [REDIS, GRPC]:
        page.evaluate(POST, [f"http://{port}/", "\r\nDEL k\r\n"])
    assert not page.evaluate("window.hasRun")
    assert fetch(f"http://{HTTP}/v1/kv/k") == "mine"
    page.get_by_role("link").click()
    expect(page.locator("#ready")).to_have_text("n1 is ready")


def under_other_names(page: Page) -> None:
    page.goto(f"http://rebound.test:{PORT}/")
    expect(page.get_by_role("alert")).to_contain_text("cluster.http_hosts")
    assert page.evaluate("fetch('/v1/kv').then((it) => it.status)") == 403
    page.goto(f"http://kv.test:{PORT}/")
    expect(page.locator("#ready")).to_have_text("n1 is ready")


def as_a_stored_page(page: Page) -> None:
    put("page", f"<p>shown</p><script>{SCRIPT}</script>", "text/html")
    svg = (
        f'<svg xmlns="http://www.w3.org/2000/svg"><script>{SCRIPT}</script><text>shown</text></svg>'
    )
    put("image", svg, "image/svg+xml")
    for key in ["page", "image"]:
        page.goto(f"http://{HTTP}/v1/kv/{key}")
        assert "shown" in page.content()
        assert page.evaluate("[window.origin, window.hasRun]") == ["null", None]


expect.set_options(timeout=HANG_LIMIT_S * 1000)
with ExitStack() as stack:
    ports = [f"--grpc={GRPC}", f"--http={HTTP}", f"--listen-redis={REDIS}"]
    settings = ["--set=cluster.http_hosts=[kv.test]", "--set=cluster.log=error", "--data=plain"]
    serve = [QUORATE, "serve", "--die-with-parent", "--new-cluster"]
    stack.enter_context(background(*serve, *ports, *settings))
    run(QUORATE, "cluster", "wait", f"--cluster={GRPC}")
    put("k", "mine", "text/plain")
    put("script", SCRIPT, "text/javascript")
    site = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Site))
    threading.Thread(target=site.serve_forever, daemon=True).start()
    names = "MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
    browser = stack.enter_context(sync_playwright()).chromium.launch(
        executable_path=shutil.which("chromium"),
        args=["--no-proxy-server", f"--host-resolver-rules={names}"],
    )
    stack.callback(browser.close)
    tab = browser.new_page()
    for host in ["page.test", "127.0.0.1"]:
        from_another_origin(tab, f"http://{host}:{site.server_port}/")
    under_other_names(tab)
    as_a_stored_page(tab)
print("other pages neither write nor read, and stored pages do not run")
