"""Drives the status page of a secured cluster in headless Chromium while nodes are killed."""

import json
import re
import shutil
import subprocess
import sys
import threading
from contextlib import ExitStack
from itertools import islice
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from common import HANG_LIMIT_S, QUORATE, SCRATCH, background, run

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests" / "upgrade"))
from nodes import free_addresses  # noqa: E402

RACK = "<b>rack</b> & 1"
KEY = "<i>key</i>"
POSITIVE = re.compile("[1-9]")


def start(stack, number):
    serve = [QUORATE, "serve", "--die-with-parent", "--config=node.yaml"]
    return stack.enter_context(background(*serve, f"--id={number}", f"--data=n{number}"))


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


def drive(page, stack, nodes):
    log_in(page, "wrong")
    expect(page.get_by_role("alert")).to_be_visible()
    expect(page.get_by_role("main")).to_be_hidden()
    screenshot(page, "login")
    log_in(page, (SCRATCH / "monitor.token").read_text().strip())
    expect(page.locator("#ring")).to_contain_text("3 of 3 up")
    expect(cell(page, RACK, 0)).to_contain_text("n1")
    for column in [1, 3, 4]:
        expect(cell(page, "put", column)).to_have_text(POSITIVE)

    nodes[2].kill()
    expect(cell(page, GRPC[2], 1)).to_have_text("down")
    expect(page.locator("#ring")).to_contain_text("2 of 3 up")
    expect(cell(page, "Hints stored", 2)).to_have_text(POSITIVE)
    expect(cell(page, GRPC[2], 5)).to_have_text("pending")
    get = [QUORATE, "get", KEY, "--level=all", "--node=2", *CLIENT]
    assert subprocess.run(get, capture_output=True).returncode == 1
    expect(page.locator("#slow")).to_contain_text("no answer from n3 (down)")
    expect(page.locator("#slow")).not_to_contain_text(KEY)
    page.reload()
    log_in(page, (SCRATCH / "admin.token").read_text().strip())
    subprocess.run(get, capture_output=True)
    expect(page.locator("#slow")).to_contain_text(KEY)
    screenshot(page, "down")
    start(stack, 3)
    expect(cell(page, GRPC[2], 1)).to_have_text("up")
    expect(cell(page, "Hints delivered", 2)).to_have_text(POSITIVE)

    page.set_viewport_size({"width": 400, "height": 800})
    page.emulate_media(color_scheme="dark")
    assert page.evaluate("document.documentElement.scrollWidth") <= 400
    screenshot(page, "narrow")
    nodes[0].kill()
    expect(page.locator("#ready")).to_have_text("unreachable")
    start(stack, 1)
    expect(page.locator("#ready")).to_have_text("ready")


addresses = list(islice(free_addresses(), 6))
GRPC, HTTP = addresses[:3], addresses[3:]
CLIENT = [f"--cluster={GRPC[0]}", f"--tls-ca={SCRATCH}/ca.crt"]
CLIENT.append(f"--token-file={SCRATCH}/admin.token")
members = [
    {"id": index + 1, "grpc": GRPC[index], "http": HTTP[index], "rack": rack}
    for index, rack in enumerate([RACK, "rack 2", "rack 3"])
]
tls = {"ca": "ca.crt", "certificate": "n{id}.crt", "key": "n{id}.key"}
cluster = {"tls": tls, "users": "users.yaml", "log": "error"}
run(QUORATE, "certs", SCRATCH)
(SCRATCH / "node.yaml").write_text(json.dumps({"members": members, "cluster": cluster}))
expect.set_options(timeout=HANG_LIMIT_S * 1000)

with ExitStack() as stack:
    nodes = [start(stack, number) for number in [1, 2, 3]]
    run(QUORATE, "cluster", "wait", *CLIENT)
    done = threading.Event()
    stack.callback(done.set)
    threading.Thread(target=send_load, args=[done]).start()
    browser = stack.enter_context(sync_playwright()).chromium.launch(
        executable_path=shutil.which("chromium"),
        args=["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
    )
    stack.callback(browser.close)
    page = browser.new_page(ignore_https_errors=True)
    requests, errors = set(), []
    page.on("request", lambda request: requests.add(f"{request.method} {request.url}"))
    page.on("pageerror", lambda error: errors.append(error))
    page.goto(f"http://{HTTP[0]}/", wait_until="commit")
    expect(page).to_have_url(f"https://{HTTP[0]}/")
    drive(page, stack, nodes)
    assert not errors, errors
    assert all(re.match(f"GET https?://{HTTP[0]}/", request) for request in requests), requests
print("the status page follows kills and restarts, and only reads from its own node")
