#!/usr/bin/env python3
"""Three visitors play the classroom guide's activities in Chromium.

    [PICTURES=FOLDER] test_activities.py [-f FABRIC] [ACTIVITY...]

Two have a phone and one has a desktop. DLAB_SOAK=1 also plays with the widths swapped.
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
from harness import ROOT, SOAK, tally  # noqa: E402
from serving import SharedServer, eventually  # noqa: E402

FEEDS = ".own .feed"


def cap(server, pages, picture):
    first, second, isolated = pages.values()
    first.succeeds("cp_write", value=5)
    isolated.shows(r"cp_read\s+5\b", FEEDS)
    server.type("isolate n3")
    first.succeeds("ap_write", value=11)
    second.succeeds("cp_write", value=22)
    isolated.succeeds("ap_write", value=33)
    assert "Refused" in isolated.send("cp_write", value=44)
    isolated.shows(r"ap_read\s+33\b.*cp_read\s+5\s+✗ Refused", FEEDS)
    for page in first, second:
        page.shows(r"ap_read\s+11\b.*cp_read\s+22\s+read", FEEDS)
    picture("partition")
    server.type("heal")
    for page in pages.values():
        page.shows(r"ap_read\s+33\b.*cp_read\s+22\s+read", FEEDS)
    first.shows("n1 returns 33 instead")
    isolated.shows("n3 returns this value")
    picture("healed")


def chat(server, pages, picture):
    first, isolated, third = pages.values()
    first.succeeds("say", text="Lunch at noon?")
    isolated.shows("Lunch", FEEDS)
    server.type("isolate n2")
    assert "Outcome unknown" in isolated.send("say", text="Pizza, please")
    third.succeeds("say", text="Let's have sushi")
    for page in first, third:
        page.shows("sushi", FEEDS)
    isolated.shows("it is not in n2's list")
    assert "sushi" not in isolated.text(FEEDS) and "Pizza" not in first.text(FEEDS)
    picture("partition")
    server.type("heal")
    for page in pages.values():
        page.shows("Lunch.*sushi.*Pizza", FEEDS)
    isolated.shows("Outcome unknown.*it is in n2's list")
    picture("healed")


def same_message_twice(server, pages, picture):
    first, isolated, _ = pages.values()
    first.succeeds("say", text="pizza")
    isolated.shows("pizza", FEEDS)
    server.type("isolate n2")
    assert "Outcome unknown" in isolated.send("say", text="pizza")
    assert "no new copy" in isolated.shows("Now.*", ".fate")[0], isolated.text()
    picture("partition")
    server.type("heal")
    isolated.shows("is in n2's list [2-9] times")


def isolate_leader(server, pages):
    """None if the node has lost its leadership just before the partition."""
    server.type("heal")
    pages["n1"].succeeds("write", value=1)
    leader = re.findall(r"\bn\d\b", pages["n1"].text(".entry:first-child p:first-of-type"))[-1]
    server.type(f"isolate {leader}")
    return leader if re.search(rf"at {leader}\s+✓", pages[leader].send("read")) else None


def stale_read(server, pages, picture):
    leader = eventually(lambda: isolate_leader(server, pages))
    isolated, (writer, bystander) = pages[leader], [page for node, page in pages.items() if node != leader]
    writer.succeeds("write", value=2)
    is_ambiguous = any("unknown" in page.text() for page in pages.values())  # other requests may then be the proof
    assert "returned 1" in isolated.succeeds("read")
    assert "Outcome unknown" in isolated.send("write", value=3)
    isolated.shows("helps to prove it", "#violation")
    writer.shows("broken a rule" if is_ambiguous else "helps to prove it", "#violation")
    bystander.shows("has broken a rule.*Linearizab", "#violation")
    bystander.shows(r"\s2\s+read", FEEDS)
    isolated.shows("returns 1 instead")
    picture("partition")
    server.type("heal")
    for page in pages.values():
        page.shows(r"\s2\s+read", FEEDS)
    isolated.shows("returns 2 instead", ".entry:first-child")
    picture("healed")


def markup_and_pause(server, pages, picture):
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
    sender.page("Page.reload")
    sender.shows("talking to n1.*Succeeded")
    picture("resumed")
    server.stop()
    reader.shows("cannot reach dlab")


COMMANDS = {cap: "cap", chat: "chat", stale_read: "raft-kv --set local_reads=on", markup_and_pause: "chat",
            same_message_twice: "chat"}


def play(browser, activity, fabric, sizes):
    assert f"dlab run {COMMANDS[activity]} --share --watch" in (ROOT / "stages/manual/classroom.md").read_text()
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        server = stack.enter_context(SharedServer(folder, *COMMANDS[activity].split(), "--fabric", fabric))
        pages = {}
        for size in sizes:
            page = stack.enter_context(contextlib.closing(Window(browser, server.url, size)))
            pages[page.shows(r"talking to (n\d)")[1]] = page
            assert len(page.text(".node h2").splitlines()) == (3 if size == DESKTOP else 1)
        assert list(pages) == ["n1", "n2", "n3"]

        def picture(moment):
            for node, page in pages.items():
                page.picture(f"{activity.__name__}-{moment}-{node}-{page.width}")

        activity(server, pages, picture)
    assert ("Rule broken" in server.output) == (activity is stale_read), server.output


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
            for activity in chosen:
                tally.attempt(activity.__name__, play, browser, activity, options.fabric, sizes)
    tally.finish()


if __name__ == "__main__":
    main()
