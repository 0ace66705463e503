"""Drives the status page in headless Chromium while nodes are killed.

The first cluster has TLS and tokens. Two plain ones with other levels follow at its addresses.
"""

import json
import re
import shutil
import subprocess
import sys
import threading
import urllib.error
from contextlib import ExitStack
from itertools import islice
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from common import HANG_LIMIT_S, QUORATE, SCRATCH, background, fetch, run, until

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests" / "upgrade"))
from nodes import free_addresses  # noqa: E402

RACK = "<b>rack</b> & 1"
KEY = "<i>key</i>"
POSITIVE = re.compile("[1-9]")
ALL_WORK = "All reads and writes work."
# The text of each table cell that reaches beyond its section or the screen.
CLIPPED = """() => [...document.querySelectorAll("td, th")].filter((it) =>
  it.getBoundingClientRect().right >
    Math.min(innerWidth, it.closest("section").getBoundingClientRect().right)
).map((it) => it.textContent)"""


def start(stack, number, name="secured"):
    serve = [QUORATE, "serve", "--die-with-parent", f"--config={name}.yaml", f"--id={number}"]
    return stack.enter_context(background(*serve, f"--data={name}{number}"))


def start_cluster(stack, name, count, client, **settings):
    members = [
        {"id": index + 1, "grpc": GRPC[index], "http": HTTP[index], "rack": rack}
        for index, rack in enumerate([RACK, *(f"rack {it + 1}" for it in range(1, count))])
    ]
    file = {"members": members, "cluster": {"log": "error", **settings}}
    (SCRATCH / f"{name}.yaml").write_text(json.dumps(file))
    nodes = [start(stack, number + 1, name) for number in range(count)]
    run(QUORATE, "cluster", "wait", *client)
    return nodes


def send_load(done):
    while not done.wait(0.05):
        for request in [["put", "k", "v"], ["get", "k"]]:
            subprocess.run([QUORATE, *request, "--node=1", *CLIENT], capture_output=True)


def cell(page, row, column):
    found = page.locator("#members, #requests, #repair").get_by_role("row")
    found = found.filter(has=page.get_by_text(row, exact=True))
    return found.get_by_role("cell").nth(column)


def screenshot(page, name):
    for folder in sys.argv[1:]:
        page.screenshot(path=f"{folder}/{name}.png", full_page=True)


def log_in(page, token):
    page.get_by_label("Access token").fill(token)
    page.get_by_role("button").click()


def says(page, sentence, client):
    """Both the page and the command."""
    expect(page.locator("#sentence")).to_have_text(sentence)
    shown = page.locator("#sentence, #details li").all_inner_texts()

    def first_lines():
        answer = run(QUORATE, "status", *client).split("\n\n")[0]
        return [it.strip().replace("`", "") for it in answer.splitlines()]

    # Each node notices a change in its own time.
    until(f"quorate status says {shown}", lambda: first_lines() == shown)


def answer(node, method, path):
    """The status and the body of a plain request."""
    body = b'{"value": "v"}' if method == "PUT" else None
    headers = {"Content-Type": "application/json"}
    try:
        return 200, fetch(
            f"http://{HTTP[node - 1]}{path}", method=method, data=body, headers=headers
        )
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def look(page, name):
    for width, height, scheme in [(390, 720, "dark"), (390, 720, "light"), (1280, 800, "light")]:
        page.set_viewport_size({"width": width, "height": height})
        page.emulate_media(color_scheme=scheme)
        page.evaluate("scrollTo(0, 0)")
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert page.evaluate(CLIPPED) == [], width
        expect(page.locator("#sentence")).to_be_in_viewport(ratio=1)
        screenshot(page, f"{name}-{width}-{scheme}")


def drive_secured(page, stack):
    tls = {"ca": "ca.crt", "certificate": "n{id}.crt", "key": "n{id}.key"}
    nodes = start_cluster(stack, "secured", 3, CLIENT, tls=tls, users="users.yaml")
    done = threading.Event()
    stack.callback(done.set)
    threading.Thread(target=send_load, args=[done]).start()
    page.goto(f"http://{HTTP[0]}/", wait_until="commit")
    expect(page).to_have_url(f"https://{HTTP[0]}/")
    log_in(page, "wrong")
    expect(page.get_by_role("alert")).to_be_visible()
    expect(page.get_by_role("main")).to_be_hidden()
    screenshot(page, "login")
    log_in(page, (SCRATCH / "monitor.token").read_text().strip())
    expect(page.locator("#ring")).to_contain_text("3 of 3 up")
    says(page, ALL_WORK, CLIENT)
    expect(cell(page, RACK, 0)).to_contain_text("n1")
    for column in [1, 3, 4]:
        expect(cell(page, "put", column)).to_have_text(POSITIVE)

    nodes[2].kill()
    expect(cell(page, GRPC[2], 1)).to_have_text("down")
    expect(page.locator("#ring")).to_contain_text("2 of 3 up")
    says(page, "Reads and writes work at level quorum, but level all fails: n3 is down.", CLIENT)
    expect(page.locator("#sentence samp")).to_have_text(["quorum", "all"])
    expect(cell(page, "Hints stored", 2)).to_have_text(POSITIVE)
    expect(cell(page, GRPC[2], 5)).to_have_text("pending")
    get = [QUORATE, "get", KEY, "--level=all", "--node=2", *CLIENT]
    assert subprocess.run(get, capture_output=True).returncode == 1
    expect(page.locator("#slow")).to_contain_text("no answer from n3 (down)")
    expect(page.locator("#slow")).not_to_contain_text(KEY)
    # Only n1 has coordinated writes.
    page.goto(f"https://{HTTP[1]}/")
    log_in(page, (SCRATCH / "admin.token").read_text().strip())
    subprocess.run(get, capture_output=True)
    expect(page.locator("#slow")).to_contain_text(KEY)
    expect(cell(page, GRPC[2], 5)).to_have_text("pending")
    look(page, "down")
    page.goto(f"https://{HTTP[0]}/")
    log_in(page, (SCRATCH / "monitor.token").read_text().strip())
    start(stack, 3)
    expect(cell(page, GRPC[2], 1)).to_have_text("up")
    expect(cell(page, "Hints delivered", 2)).to_have_text(POSITIVE)

    nodes[0].kill()
    expect(page.locator("#ready")).to_have_text("unreachable")
    expect(page.locator("#sentence")).to_be_hidden()
    start(stack, 1)
    expect(page.locator("#ready")).to_have_text("n1 is ready")
    expect(page.locator("#sentence")).to_have_text(ALL_WORK)


def drive_strict(page, stack):
    nodes = start_cluster(stack, "strict", 3, PLAIN, replication={"r": "one", "w": "all"})
    page.goto(f"http://{HTTP[0]}/")
    assert answer(1, "PUT", "/v1/kv/k")[0] == 200
    nodes[2].kill()
    says(page, "Writes at level all fail, but reads work at level one: n3 is down.", PLAIN)
    expect(page.locator("#answer")).to_have_class("bad")
    assert [answer(1, it, "/v1/kv/k")[0] for it in ["GET", "PUT"]] == [200, 503]
    look(page, "failing")
    nodes[1].kill()
    until("n1 is not ready", lambda: answer(1, "GET", "/health/ready")[0] == 503)
    why = answer(1, "GET", "/health/ready")[1].strip()
    expect(page.locator("#ready")).to_have_text(f"n1 is not ready: {why}")
    expect(page.locator("#sentence")).to_contain_text("n2 and n3 are down")


def drive_lenient(page, stack):
    """The page is still open, and has the ring of three nodes."""
    nodes = start_cluster(stack, "lenient", 5, PLAIN, replication={"r": "one", "w": "one"})
    expect(page.locator("#ring")).to_contain_text("5 of 5 up")
    expect(page.locator('#ring path:not([d=""])')).to_have_count(5)
    for node in nodes[3:]:
        node.kill()
    begins = r"^Reads and writes work at level one, but level quorum fails for \d+ % of the keys"
    says(page, re.compile(f"{begins}.*: n4 and n5 are down\\.$"), PLAIN)
    expect(page.locator("#answer")).to_have_class("warn")
    assert answer(1, "GET", "/health/ready")[0] == 503
    for key in range(20):
        # At level one, a read may ask a replica that the write has not reached yet.
        codes = [answer(1, it, f"/v1/kv/{key}")[0] for it in ["PUT", "GET"]]
        assert codes in ([200, 200], [200, 404]), codes


addresses = list(islice(free_addresses(), 10))
GRPC, HTTP = addresses[:5], addresses[5:]
PLAIN = [f"--cluster={GRPC[0]}"]
CLIENT = [*PLAIN, f"--tls-ca={SCRATCH}/ca.crt", f"--token-file={SCRATCH}/admin.token"]
run(QUORATE, "certs", SCRATCH)
expect.set_options(timeout=HANG_LIMIT_S * 1000)

with sync_playwright() as playwright:
    browser = playwright.chromium.launch(
        executable_path=shutil.which("chromium"),
        args=["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
    )
    page = browser.new_page(ignore_https_errors=True)
    requests, errors = set(), []
    page.on("request", lambda request: requests.add(f"{request.method} {request.url}"))
    page.on("pageerror", lambda error: errors.append(error))
    for drive in [drive_secured, drive_strict, drive_lenient]:
        with ExitStack() as stack:
            drive(page, stack)
    assert not errors, errors
    visited = f"GET https?://({HTTP[0]}|{HTTP[1]})/"
    assert all(re.match(visited, request) for request in requests), requests
    browser.close()
print("the status page says what works through kills and restarts, and only reads from its node")
