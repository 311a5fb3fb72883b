"""The player of `dlab export --as html`, in Chromium: a step in a long run against a step in a short one."""
import statistics
import subprocess
import sys

from timing import DLAB, ROOT, TINY

sys.path.append(str(ROOT / "tests/page"))
from browser import Browser, installed

FEW_REQUESTS, MANY_REQUESTS, ROUNDS = (5, 10, 1) if TINY else (30, 300, 5)
# Steps back and forth at the end of the run, with the layout. Returns the mean, because the clock is coarse.
STEP_MS = """(() => {
  const press = what => { document.querySelector(`[data-do=${what}]`).click(); document.body.getBoundingClientRect(); };
  press("end");
  const began = performance.now();
  for (let i = 0; i < 60; i++) press(i % 2 ? "next" : "back");
  return (performance.now() - began) / 60;
})()"""


def raft_page(folder, requests):
    store, page = folder / f"{requests}.db", folder / f"{requests}.html"
    commands = "".join(f"go 200\nsend n1 propose command=c{i}\n" for i in range(requests)) + "quit\n"
    subprocess.run([DLAB, "run", "-n", "5", "--fabric", "sim", "--store", store, "--", sys.executable,
                    ROOT / "solutions/raft/python/raft.py"],
                   cwd=folder, input=commands, text=True, capture_output=True, check=True)
    subprocess.run([DLAB, "export", store, "--as", "html", "-o", page], cwd=folder, capture_output=True, check=True)
    return page


def step_ms(browser, page):
    browser.open(page)
    return browser.run(STEP_MS)


def run(report, folder):
    if not installed():
        report.line("a step in the HTML player", "not measured: there is no Chromium")
        return
    pages = [raft_page(folder, requests) for requests in (FEW_REQUESTS, MANY_REQUESTS)]
    browser = Browser()
    try:
        rounds = [[step_ms(browser, page) for page in pages] for _ in range(ROUNDS)]
    finally:
        browser.close()
    short, long = map(statistics.median, zip(*rounds))
    report.at_most(f"a step in the HTML player, {MANY_REQUESTS // FEW_REQUESTS} times the events", long / short, 2,
                   f"{long / short:.1f} times ({long:.1f} ms, {short:.1f} ms)")
