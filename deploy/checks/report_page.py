"""Runs small experiments, and reads their reports in headless Chromium at two widths."""

import csv
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from common import HANG_LIMIT_S, QUORATE, SCRATCH
from playwright.sync_api import Browser, Page, expect, sync_playwright

TUTORIAL = Path(__file__).resolve().parents[2] / "docs/start/tutorial.md"
DESKTOP, PHONE = (1280, 800), (390, 720)
NO_VERDICT = 3
FAR = "Sites at 10 and 40 ms"

LINES = "it => Math.round(it.clientHeight / parseFloat(getComputedStyle(it).lineHeight))"
BOTTOM = "it => it.getBoundingClientRect().bottom"
ARE_IN_SIGHT = "all => all.every(it => it.getBoundingClientRect().right <= innerWidth)"


def of_tutorial(name: str) -> str:
    blocks = re.findall(r"```yaml\n(.*?)```", TUTORIAL.read_text(), re.DOTALL)
    return str(next(it for it in blocks if f"name: {name}\n" in it))


def shell(command: str, stdin: str = "") -> tuple[Path, str]:
    """Runs an experiment as a user's shell would. Returns its folder and its output."""
    variables = {**os.environ, "PATH": f"{SCRATCH}/bin:{os.environ['PATH']}"}
    done = subprocess.run(
        ["sh", "-c", command],
        input=stdin,
        cwd=SCRATCH,
        env=variables,
        capture_output=True,
        text=True,
        timeout=HANG_LIMIT_S,
    )
    assert done.returncode in (0, NO_VERDICT), f"{command}\n{done.stdout}{done.stderr}"
    return SCRATCH / re.findall(r"^report: (.*)/report.html$", done.stdout, re.M)[0], done.stdout


def rows(file: Path) -> list[dict[str, str]]:
    with file.open(newline="") as lines:
        return list(csv.DictReader(lines))


def plain(text: str) -> str:
    return " ".join(text.replace("`", "").split())


@contextmanager
def opened(browser: Browser, run: Path, size: tuple[int, int] = DESKTOP) -> Iterator[Page]:
    with browser.new_context(viewport={"width": size[0], "height": size[1]}, offline=True) as user:
        page, problems = user.new_page(), list[object]()
        page.on("pageerror", lambda it: problems.append(it))
        page.on("requestfailed", lambda it: problems.append(it))
        page.goto((run / "report.html").as_uri())
        for folder in sys.argv[1:]:
            page.screenshot(path=Path(folder) / f"report-{run.parent.name}-{size[0]}.png")
        yield page
        assert not problems, problems


def is_readable(browser: Browser, run: Path, printed: str) -> None:
    """What holds for every report."""
    with opened(browser, run) as page:
        answer = page.locator(".answer").all()
        assert 1 <= sum(it.evaluate(LINES) for it in answer) <= 3
        assert page.locator("nav").evaluate(BOTTOM) < DESKTOP[1], "the contents are in sight"
        for line in answer:
            assert plain(line.inner_text()) in plain(printed), printed
        for cell in page.locator(".cases td").all_inner_texts():
            # A terminal wraps long cells.
            assert set(plain(cell).split()) <= set(plain(printed).split()), printed
        contents = page.locator("nav a")
        assert contents.all_inner_texts() == page.locator("h2").all_inner_texts()
        contents.last.click()
        expect(page.locator("h2").last).to_be_in_viewport()
        assert page.evaluate("document.body.scrollHeight") < 8 * DESKTOP[1]
        for link in page.locator("figure a[href$='.csv']").all():
            numbers = rows(run / str(link.get_attribute("href")))
            values = {(it["y_column"], it["y"]) for it in numbers if it["y"]}
            has_outlier = any(it["y"] == "0" != (it["y_high"] or "0") for it in numbers)
            assert has_outlier or len(values) > len({it[0] for it in values}), numbers
        assert "(no data)" not in str(page.locator("main").text_content())
    with opened(browser, run, PHONE) as page:
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE[0]
        assert page.locator(".cases td, .main td").evaluate_all(ARE_IN_SIGHT)
        for wide in page.locator(".scroll:visible").all():
            if wide.evaluate("it => it.scrollWidth > it.clientWidth + 1"):
                expect(wide).to_have_class(re.compile("cut"))


def many_cases(browser: Browser) -> None:
    smaller = "--set load.rate=40 --set records=100 --set repeats=3"
    choices = "--only selection=c3 --only selection=random"
    run, printed = shell(f"quorate experiment selection {smaller} {choices}")
    is_readable(browser, run, printed)
    with opened(browser, run) as page:
        expect(page.locator(".cases tbody tr")).to_have_count(6)
        for part in [".cases", ".main", "figure >> nth=0"]:
            expect(page.locator(part)).to_contain_text(FAR)
            expect(page.locator(part)).not_to_contain_text("home-second 10ms")
        expect(page.locator("#setup")).to_contain_text(f"{FAR} = home-second 10ms, home-third 40ms")
        # No automatic figure stands on one of two links that only change together.
        assert "by home-second" not in str(page.locator("main").text_content())
        expect(page.locator("figcaption").first).to_contain_text("home-second and home-third")
    links = {it["links"] for it in rows(run / "plots/metrics.csv")}
    assert links == {"home-second 0ms, home-third 0ms", "home-second 10ms, home-third 40ms"}
    figure = SCRATCH / "link.svg"
    asked = ["plot", run, "--x", "home-second", "--y", "read.p99", "--out", figure]
    subprocess.run([QUORATE, *map(str, asked)], check=True, capture_output=True)
    assert "Also varies: home-third (0ms; 40ms)." in figure.read_text()


def pasted(browser: Browser, run: Path) -> Path:
    """The run that the command on the page makes."""
    with opened(browser, run) as page:
        expect(page.locator("#provenance")).to_contain_text("quorate replay RUN")
        command = page.locator(".command").inner_text()
    assert command in (run / "summary.txt").read_text()
    again = shell(command)[0]
    assert again != run
    return again


def commands(browser: Browser) -> None:
    text = of_tutorial("first").replace("question:", "# It's $HOME, \\n and `this`.\nquestion:")
    run, printed = shell("quorate experiment -", stdin=text)
    is_readable(browser, run, printed)
    with opened(browser, run, PHONE) as page:
        for note in ["best", "ruled out"]:
            expect(page.locator(".main").get_by_text(note, exact=True)).to_be_visible()
    assert rows(pasted(browser, run) / "plots/answer.csv") == rows(run / "plots/answer.csv")
    shell(f"quorate experiment --resume {run} --add-repeats 2")
    again = pasted(browser, run)
    assert {it["trials"] for it in rows(again / "plots/answer.csv")} == {"7"}
    first, second = (json.loads((it / "answer.json").read_text()) for it in (run, again))
    assert first == second


def warnings(browser: Browser) -> None:
    (SCRATCH / "split.yaml").write_text(of_tutorial("split"))
    run, printed = shell("quorate experiment split.yaml")
    is_readable(browser, run, printed)
    with opened(browser, run) as page:
        lines = page.locator(".warning").all_inner_texts()
        said = re.findall(r"^warning: ", printed, re.M)
        assert len(lines) == len(said) > 1, lines
        assert all(plain(it.removeprefix("Warning:")) in plain(printed) for it in lines)
        expect(page.locator(".answer")).to_contain_text("sets no limit on failed")
        assert "wanted below" not in str(page.locator("main").text_content())


def real_processes(browser: Browser) -> None:
    run, printed = shell("quorate experiment split.yaml --set backend=processes --only quorum=2,2")
    is_readable(browser, run, printed)
    with opened(browser, run) as page:
        expect(page.locator(".answer")).to_contain_text("Passed")
        expect(page.locator("#setup")).to_contain_text("on one machine")
        expect(page.locator("#faults")).to_contain_text("partition")


def main() -> None:
    (SCRATCH / "bin").mkdir()
    (SCRATCH / "bin/quorate").symlink_to(QUORATE)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(
            executable_path=shutil.which("chromium"),
            args=["--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND"],
        )
        for check in [many_cases, commands, warnings, real_processes]:
            check(browser)
            print(f"ok: {check.__name__.replace('_', ' ')}", flush=True)


if __name__ == "__main__":
    main()
