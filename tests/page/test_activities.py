#!/usr/bin/env python3
"""Three visitors attend a lecture in Chromium. They open its address once, and play the classroom guide's activities.

    [PICTURES=FOLDER] test_activities.py [-f FABRIC] [ACTIVITY...]

Two have a phone and one has a desktop. DLAB_SOAK=1 also plays with the widths swapped. At each moment that an activity
names, all that the pages say is compared with the run (page_claims.py).
"""
import argparse
import contextlib
import re
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from browser import Browser, installed  # noqa: E402
from client_page import DESKTOP, PHONE, Window  # noqa: E402
from harness import ROOT, SOAK, dlab, tally  # noqa: E402
from page_claims import SNAPSHOT, RunFacts  # noqa: E402
from serving import SharedServer, Visitor, eventually, reserved_port  # noqa: E402

FEEDS = ".own .feed"


def cap(server, pages, moment):
    first, second, isolated = pages.values()
    first.shows("AP register.*Available.*CP register.*Consistent", FEEDS)
    assert first.text("form button").splitlines() == ["Write to AP", "Write to CP"], first.text()
    first.succeeds("cp_write", value=5)
    isolated.shows(r"CP register\s+5\b", FEEDS)
    server.type("isolate n3")
    first.succeeds("ap_write", value=11)
    second.succeeds("cp_write", value=22)
    isolated.succeeds("ap_write", value=33)
    assert "Refused" in isolated.send("cp_write", value=44)
    isolated.shows(r"AP register\s+33\b.*CP register\s+5\s+✗ Refused", FEEDS)
    for page in first, second:
        page.shows(r"AP register\s+11\b.*CP register\s+22\s+read", FEEDS)
    moment("partition")
    server.type("heal")
    for page in pages.values():
        page.shows(r"AP register\s+33\b.*CP register\s+22\s+read", FEEDS)
    first.shows("n1 returns 33 instead")
    isolated.shows("n3 returns this value")
    moment("healed")


def chat(server, pages, moment):
    first, isolated, third = pages.values()
    assert first.text("form button") == "Send", first.text()
    for page in pages.values():
        page.succeeds("say", text="pizza")
    first.succeeds("say", text="n1")
    for page in pages.values():
        page.shows("pizza.*pizza.*pizza.*n1", ".own .chat")
        page.shows(r"pizza.*it is in n\d's list\.", ".entry:last-child")
    moment("equal texts")
    server.type("isolate n2")
    for _ in range(2):
        assert "Outcome unknown" in isolated.send("say", text="sushi")
    third.succeeds("say", text="sushi")
    for page in first, third:
        page.shows("sushi", FEEDS)
    isolated.shows("it is not in n2's list", ".entry:first-child")
    moment("partition")
    server.type("heal")
    for page in pages.values():
        page.shows("(sushi.*){3}", FEEDS)
    isolated.shows("Outcome unknown.*it is in n2's list 2 times", ".entry:first-child")
    moment("healed")
    for number in range(60):
        Visitor(server.url, number).post("/n1/say", text="sushi" if number % 2 else number * "a")
    isolated.shows("17 earlier items", FEEDS)
    isolated.shows("it is in n2's list 2 times", ".entry:first-child")
    assert not isolated.text(".mine")


def isolate_leader(server, pages):
    """None if the node has lost its leadership just before the partition."""
    server.type("heal")
    pages["n1"].succeeds("write", value=1)
    leader = re.findall(r"\bn\d\b", pages["n1"].text(".entry:first-child p:first-of-type"))[-1]
    server.type(f"isolate {leader}")
    return leader if re.search(rf"at {leader}\s+✓", pages[leader].send("read")) else None


def stale_read(server, pages, moment):
    leader = eventually(lambda: isolate_leader(server, pages))
    isolated, (writer, bystander) = pages[leader], [page for node, page in pages.items() if node != leader]
    writer.succeeds("write", value=2)
    is_ambiguous = any("unknown" in page.text() for page in pages.values())  # other requests may then be the proof
    assert "returned 1" in isolated.succeeds("read")
    assert "Outcome unknown" in isolated.send("write", value=3)
    isolated.shows("broken the rule", "#violation")
    writer.shows("broken the rule" if is_ambiguous else "helps to prove it", "#violation")
    bystander.shows(r"\AThe cluster has broken the rule “Linearizab[^.]*\.\s*\Z", "#violation")
    bystander.click("#violation summary")
    bystander.shows("What went wrong", "#violation")
    bystander.shows(r"\s2\s+read", FEEDS)
    isolated.shows("returns 1 instead")
    moment("partition")
    server.type("heal")
    for page in pages.values():
        page.shows(r"\s2\s+read", FEEDS)
    isolated.shows("returns 2 instead", ".entry:first-child")
    moment("healed")


def markup_and_pause(server, pages, _):
    sender, reader, _ = pages.values()
    markup = "<img src=x onerror=harm=1><script>harm=2</script>"
    sender.succeeds("say", text=markup + "\x1b[2J\u202e")
    for page in sender, reader:
        page.shows(re.escape(markup + r"\u001b[2J\u202e"), FEEDS)
        assert page.run("[window.harm, document.querySelector('main img, main script')]") == [None, None]
    server.type("visitors off")
    for page in sender, reader:
        page.shows("paused")
        assert "harm" not in page.text()
    server.type("visitors on")
    sender.page("Page.navigate", url=server.url)  # unlike Page.reload, it returns only when the old page is gone
    sender.shows("talking to n1.*Succeeded")
    sender.shows("harm", ".mine")
    with server.suspended():
        reader.shows(r"lost its connection|cannot reach", "#notice")
        reader.shows(r"old value, read \d+ s ago", FEEDS)
    reader.shows("read just now", FEEDS)
    server.type("visitors new")
    for page in pages.values():
        page.shows("out of date. Use the one", "#notice")


COMMANDS = {cap: "cap", chat: "chat", stale_read: "raft-kv --set local_reads=on", markup_and_pause: "chat"}


class Lecture(contextlib.ExitStack):
    def __init__(self, browser, fabric, sizes):
        super().__init__()
        self.browser, self.sizes, self.pages = browser, sizes, {}
        self.options = "--fabric", fabric, "--port", self.enter_context(reserved_port()), "--store", "run.db"

    def scan(self, url):
        for size in self.sizes:
            page = self.enter_context(contextlib.closing(Window(self.browser, url, size)))
            self.pages[page.shows(r"talking to (n\d)")[1]] = page
            assert len(page.text(".node h2").splitlines()) == (3 if size == DESKTOP else 1)
        assert list(self.pages) == ["n1", "n2", "n3"]

    def play(self, activity):
        command, snapshots = COMMANDS[activity], []
        assert f"dlab run {command} --share --watch" in (ROOT / "stages/manual/classroom.md").read_text()

        def moment(name):
            for node, page in self.pages.items():
                snapshots.append(eventually(lambda: not (found := page.run(SNAPSHOT))["notice"] and found))
                page.picture(f"{activity.__name__}-{name}-{node}-{page.width}")

        with tempfile.TemporaryDirectory() as folder:
            with SharedServer(folder, *command.split(), *self.options) as server:
                if not self.pages:
                    self.scan(server.url)
                for node, page in self.pages.items():
                    page.shows(rf"\A{command.split()[0]}\n(?!.*cannot reach).*talking to {node}")
                self.pages["n2"].shows("Send a request", "#task")
                self.pages["n2"].picture(f"{activity.__name__}-first")
                activity(server, self.pages, moment)
            facts = RunFacts(dlab("export", "run.db", "--as", "json", cwd=folder).stdout)
        for page in self.pages.values():
            page.shows("cannot reach dlab.*" + ("scan" if activity is markup_and_pause else "next activity"))
            assert "just now" not in page.text(), page.text()
        assert bool(facts.violation) == (activity is stale_read), server.output
        for snapshot in snapshots:
            facts.check(snapshot)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("-f", "--fabric", default="proc")
    parser.add_argument("activities", nargs="*")
    options = parser.parse_args()
    if not installed():
        tally.skip("the activities", "Chromium is not installed")
        tally.finish()
    chosen = [activity for activity in COMMANDS if not options.activities or activity.__name__ in options.activities]
    with contextlib.closing(Browser()) as browser:
        for sizes in [(DESKTOP, PHONE, PHONE), (PHONE, DESKTOP, DESKTOP)][:1 + SOAK]:
            with Lecture(browser, options.fabric, sizes) as lecture:
                for activity in chosen:
                    tally.attempt(activity.__name__, lecture.play, activity)
    tally.finish()


if __name__ == "__main__":
    main()
