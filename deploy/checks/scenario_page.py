"""Steps through the pages of the tour in headless Chromium, and uses each of their controls.

The copies that a page shows are compared with what `stored` prints in another run of the simulator,
which makes no page.
"""

import re
import shutil
import subprocess
import sys
from pathlib import Path

from common import QUORATE, SCRATCH, run
from playwright.sync_api import Page, expect, sync_playwright

TOUR = sorted((Path(__file__).resolve().parents[2] / "tests/scripts/tour").glob("*.qs"))
REQUEST = re.compile(r"(?:put|get) n\d+ (\S+)")
MORE = re.compile(r"^and \d+ more$")
HOLDS = re.compile(r"^n\d+ holds \S+: (.*?)(?:; record \w+)?$", re.MULTILINE)

# Presses Next until the end. Returns, for each step, its line and each node's copy as it is shown.
WALK = """() => {
  const text = (element, selector) => element.querySelector(selector).textContent;
  const version = (it) => `${text(it, ".value")} (${text(it, ".stamp")})`;
  const copy = (cell) =>
    [...cell.querySelectorAll(".version")].map(version).join(", ") ||
    (cell.querySelector(".remark") ? "no version" : cell.textContent);
  const steps = [];
  for (let before = null; before !== text(document, "#position"); ) {
    before = text(document, "#position");
    const line = Number(document.querySelector("#statement").dataset.line);
    steps.push([line, [...document.querySelectorAll("#copies .copy")].map(copy)]);
    document.querySelector("nav .main").click();
  }
  return steps;
}"""

# Selects each request that has an outcome, and presses `o`. Counts them, and the outcomes reached.
OUTCOMES = """() => {
  const ended = trace.requests.filter((it) => it.outcome);
  const reaches = ({ sent, outcome }) => {
    pick(sent);
    document.dispatchEvent(new KeyboardEvent("keydown", { key: "o" }));
    return document.querySelector(".row.current").dataset.moment === `${outcome.at}`;
  };
  return [ended.length, ended.filter(reaches).length];
}"""


def statements(story: Path) -> list[str]:
    """Without comments and recorded output."""
    blocks = [block.split("---")[0] for block in story.read_text().split("\n\n")]
    return [line for block in blocks for line in block.splitlines() if not line.startswith("#")]


def in_slow_motion(lines: list[str]) -> list[str]:
    """Many statements end in the middle of each request, so that its copies are compared, too."""
    slow = []
    for line in lines:
        if REQUEST.match(line) and not line.endswith("&"):
            slow += [f"{line} &", *["tick 50us"] * 40]
        elif not line.startswith("expect"):
            slow.append(line)
    return slow


def write(name: str, lines: list[str]) -> Path:
    path = SCRATCH / f"{name}.qs"
    path.write_text("\n".join(lines) + "\n")
    return path


def page_of(script: Path) -> str:
    path = SCRATCH / f"{script.stem}.html"
    run(QUORATE, "sim", "--script", script, "--page", path)
    return path.as_uri()


def stored(lines: list[str], nodes: int) -> list[list[str]]:
    """Each node's copy after each line, according to the simulator."""
    (key,) = {found[1] for found in map(REQUEST.match, lines) if found}
    probes = [f"stored n{node + 1} {key}" for node in range(nodes)]
    script = write("probed", [it for line in lines for it in [line, *probes]])
    copies = HOLDS.findall(run(QUORATE, "sim", "--script", script))
    assert len(copies) == len(lines) * nodes, copies
    return [copies[start : start + nodes] for start in range(0, len(copies), nodes)]


def compare(page: Page, name: str, lines: list[str]) -> tuple[int, int]:
    """Returns how many steps it has taken, and how many copies it has compared."""
    page.goto(page_of(write(name, lines)))
    steps: list[tuple[int, list[str]]] = page.evaluate(WALK)
    expect(page.locator("#says")).to_have_text("The scenario ends.")
    expected = stored(lines, len(steps[0][1]))
    for line, copies in enumerate(expected, start=1):
        shown = [it for at, it in steps if at <= line][-1]
        assert shown == copies, f"{name}, after `{lines[line - 1]}`: {shown}, not {copies}"
    assert expected[0] != expected[-1], name
    return len(steps), sum(map(len, expected))


def use_controls(page: Page, url: str) -> None:
    current, says, rows = page.locator(".row.current"), page.locator("#says"), page.locator(".row")
    page.goto(url)
    expect(rows.filter(has_text="heartbeat")).to_have_count(0)
    page.keyboard.press("ArrowRight")
    expect(current).to_contain_text("c1: put cart tea")
    expect(page.locator("#requests")).to_contain_text(re.compile("waiting.*level all"))
    page.get_by_role("button", name="Lost update").click()
    expect(says).to_contain_text("tea+eggs wins, and tea+milk is dropped")
    expect(page.locator(".row.cause").last).to_contain_text("c2: put cart tea+eggs")
    expect(page.locator(".row.effect").first).to_contain_text("n2 saves tea+eggs")
    link, sentence = page.locator("#address").get_attribute("href"), says.inner_text()
    expect(page).to_have_url(f"{url}{link}")
    page.keyboard.press("c")
    expect(current).to_contain_text("c2: put cart tea+eggs")
    page.goto("about:blank")
    page.goto(f"{url}{link}")
    expect(says).to_have_text(sentence)

    page.get_by_label("Event", exact=True).fill("0")
    expect(current).to_contain_text("the cluster starts")
    page.get_by_label("heartbeat").check()
    expect(rows.filter(has_text="heartbeat").first).to_be_visible()
    page.get_by_label("heartbeat").uncheck()
    page.get_by_label("Node").select_option("n3")
    expect(rows.filter(has_text="n3 takes tea").first).to_be_visible()
    expect(rows.filter(has_text="n2 takes")).to_have_count(0)
    page.goto(f"{url}#at=99999&key=-1&node=x&hide=%")
    expect(current).to_contain_text("the cluster starts")


def show_hostile_text(page: Page) -> None:
    key, value = "</script><!--", "<img src=x onerror=alert(1)>"
    lines = ["cluster nodes=3", "tick 10ms", "put n1 other v", f'put n1 "{key}" "{value}"']
    script = write("<b>name", [*lines, f'expect n1 holds "{key}" other'])
    path = SCRATCH / "hostile.html"
    failed = subprocess.run(
        [QUORATE, "sim", "--script", script, "--page", path], capture_output=True
    )
    assert failed.returncode == 1, failed
    page.goto(path.as_uri())
    expect(page.get_by_role("heading", level=1)).to_have_text("<b>name.qs")
    expect(page.get_by_role("alert")).to_contain_text(value)
    expect(page.locator(".row.current")).to_contain_text("a check fails")
    expect(page.locator("#copies .value").first).to_have_text(f'"{value}"')
    expect(page.locator("img")).to_have_count(0)
    page.keyboard.press("Home")
    page.keyboard.press("ArrowRight")
    expect(page.locator("#rule")).to_have_text("other, lww")
    page.locator("#key").select_option(index=1)
    page.get_by_label("only this key").check()
    expect(page.locator(".row", has_text=key).first).to_be_visible()
    expect(page.locator(".row", has_text="put other")).to_have_count(0)


def select(page: Page, url: str, moment: int, more: str = "") -> None:
    page.goto("about:blank")
    page.goto(f"{url}#at={moment}{more}")


def busy_scenario() -> list[str]:
    """Five nodes and their clients, with requests that overlap, fail and have long labels."""
    lines = [
        "cluster nodes=5 linearizable=lock",
        "tick 10ms",
        f"put n1 {'key' * 20} {'value' * 12}",
    ]
    for fault in ["tick 1ms", "pause n4", "crash n5"]:
        lines.append(fault)
        for node in range(1, 6):
            lines += [f"put n{node} k{node} v level=all &", f"get n{node} k1 &"]
            lines += [f"put n{node} lock v{node} &", "tick 1ms"]
        lines.append("scan n1")
    return [*lines, "resume n4", "tick 3s"]


def follow_links(page: Page, url: str) -> None:
    page.goto(url)
    ended, reached = page.evaluate(OUTCOMES)
    assert ended == reached > 40, (ended, reached)
    sent, end = page.evaluate(
        "trace.requests.map((it) => [it.sent, it.outcome.at]).find(([from, to]) => to > from + 9)"
    )
    for link in ["#related h3.outcome + div button", "#requests li:last-child .outcome"]:
        select(page, url, sent)
        page.locator(link).click()
        expect(page.locator(".row.current")).to_have_attribute("data-moment", str(end))

    crowded = page.evaluate("effects.findIndex((it) => it.length > 9)")
    select(page, url, crowded)
    page.locator("#related").get_by_role("button", name=MORE).last.click()
    effects = page.locator("#related .effects ~ div")
    expect(effects).to_have_count(page.evaluate(f"effects[{crowded}].length"))

    select(page, url, 0)
    page.get_by_label("Node").focus()
    page.get_by_label("Node").select_option("n2")
    for row, key in enumerate(["ArrowRight", "ArrowDown"], start=2):
        page.keyboard.press(key)
        expect(page.locator("#position")).to_have_text(re.compile(f"^{row} of"))
        expect(page.get_by_label("Node")).to_have_value("2")


def follow_findings(page: Page) -> None:
    lines = ["cluster nodes=3", "tick 10ms"]
    for key in "abcdefgh":
        lines += [f"put n1 {key} old{key} &", f"put n2 {key} new{key} &", "tick 10ms"]
    select(page, page_of(write("findings", lines)), 0, "&key=0&only=1")
    expect(page.locator("#rule")).to_have_text("a, lww")
    page.locator("#findings").get_by_role("button", name="and 2 more").click()
    expect(page.locator(".finding")).to_have_count(8)
    expect(page.locator("#position")).to_have_text(re.compile("^1 of"))
    page.locator(".finding").last.click()
    expect(page.locator("#rule")).to_have_text("h, lww")
    expect(page.locator(".row.current")).to_contain_text("lost update")
    expect(page.locator("#copies .value").first).to_have_text(re.compile("(old|new)h"))


def show_partition(page: Page) -> None:
    lines = ["cluster nodes=5", "tick 10ms", "partition n1 n3 | n2 n4 n5", "put n1 k v level=one"]
    page.goto(page_of(write("partition", [*lines, "put n2 k w level=one"])))
    page.keyboard.press("End")
    expect(page.locator("#links")).to_have_text("Cut: n1 n3 ↔ n2 n4 n5.")
    expect(page.locator("#names b")).to_have_text(["c1", "c2", "n1", "n3", "n2", "n4", "n5"])
    walls = page.locator(".wall").evaluate_all("(all) => all.map((it) => it.getBBox().x)")
    between = page.evaluate("(xOf(3) + xOf(2)) / 2")
    assert walls and all(abs(it - between) < 1 for it in walls), walls
    screenshot(page, "partition")
    # Messages from n1 to n3 pass between the lanes of n1 and n2.
    page.goto(page_of(write("cut", ["cluster nodes=3", "cut n1 -> n2", "put n1 k v"])))
    page.keyboard.press("End")
    expect(page.locator("rect.cut").first).to_be_attached()
    expect(page.locator(".wall")).to_have_count(0)


def read_on_a_phone(page: Page, url: str) -> None:
    page.set_viewport_size({"width": 390, "height": 720})
    select(page, url, 0)
    assert page.evaluate("NODES.length") >= 5
    assert page.evaluate("scroller.scrollWidth <= scroller.clientWidth")
    longest = "(a, b) => trace.texts[trace.events[b].label].length"
    longest += " - trace.texts[trace.events[a].label].length"
    for moment in page.evaluate(f"view.rows.toSorted({longest}).slice(0, 3)"):
        select(page, url, moment)
        assert page.evaluate("document.documentElement.scrollWidth") <= 390
        label = page.locator(".row.current .label")
        expect(label).to_be_in_viewport(ratio=0.99)
        assert label.evaluate("(it) => it.scrollHeight <= it.clientHeight + 1"), moment
    screenshot(page, "five-nodes")


def screenshot(page: Page, name: str) -> None:
    for folder in sys.argv[1:]:
        page.screenshot(path=f"{folder}/{name}.png", full_page=True)


def look(page: Page, url: str) -> None:
    for name, width, height in [("light", 1440, 960), ("dark", 1280, 800), ("phone", 390, 844)]:
        page.set_viewport_size({"width": width, "height": height})
        page.emulate_media(color_scheme="dark" if name == "dark" else "light")
        page.goto(url)
        page.keyboard.press("f")
        assert page.evaluate("document.documentElement.scrollWidth") <= width, name
        screenshot(page, name)


with sync_playwright() as playwright:
    browser = playwright.chromium.launch(
        executable_path=shutil.which("chromium"),
        args=["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND"],
    )
    page = browser.new_page()
    errors: list[object] = []
    page.on("pageerror", lambda error: errors.append(error))
    page.on("console", lambda message: errors.append(message.text))
    page.on("request", lambda it: None if it.is_navigation_request() else errors.append(it.url))
    assert len(TOUR) == 8, TOUR
    counts = []
    for story in TOUR:
        counts.append(compare(page, story.stem, statements(story)))
        counts.append(compare(page, f"{story.stem}_slowly", in_slow_motion(statements(story))))
    lost_update = page_of(TOUR[2])
    use_controls(page, lost_update)
    show_hostile_text(page)
    busy = page_of(write("busy", busy_scenario()))
    follow_links(page, busy)
    follow_findings(page)
    show_partition(page)
    read_on_a_phone(page, busy)
    look(page, lost_update)
    assert not errors, errors
    browser.close()
steps, copies = map(sum, zip(*counts, strict=True))
print(f"{len(TOUR)} stories, {steps} steps without an error, {copies} copies as in the simulator")
