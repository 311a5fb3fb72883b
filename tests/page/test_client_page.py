#!/usr/bin/env python3
"""Opens the page of a lab's reference solution, and sends its first request with the values that the page suggests.

    [PICTURES=FOLDER] test_client_page.py [LAB...]

DLAB_SOAK=1 takes every lab. With PICTURES, index.html in that folder is a contact sheet.
"""
import contextlib
import re
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from browser import Browser, installed  # noqa: E402
from client_page import DESKTOP, PICTURES, Window  # noqa: E402
from harness import SOAK, tally  # noqa: E402
from serving import Server, SharedServer, eventually  # noqa: E402
from tiers import lab_ids  # noqa: E402

SAMPLE = "echo", "quorum", "pbft", "two-phase-commit"


def the_first_request_succeeds(browser, folder, lab):
    with SharedServer(folder, lab, "-f", "sim") as server, contextlib.closing(Window(browser, server.url)) as page:
        kind = page.shows(r"\w+", "form button")[0]
        if lab == "etcd":  # its followers refuse without naming the leader
            assert re.search("Succeeded|not the leader", page.send(kind))
        else:
            page.succeeds(kind, **({"text": "hello"} if kind == "say" else {}))
        ended = page.run("Date.now()")
        eventually(lambda: page.run(f"state.feeds[state.node].every(f => f.reply && stateTime - f.age_ms > {ended})"),
                   lambda: f"a new value from each read:\n{page.text()}")
        page.picture(lab)
        server.type()
        assert "Rule broken" not in server.output and "Stopped checking" not in server.output, server.output


def a_learner_can_use_every_node(browser, folder):
    with Server(folder, "cap", "-f", "sim") as server, \
            contextlib.closing(Window(browser, f"http://localhost:{server.port}")) as page:
        page.shows("Node n1")
        server.type("isolate n2")
        page.click("#tabs :nth-child(2)")
        page.succeeds("ap_write", value=7)
        page.resize(DESKTOP)
        page.shows(r"n1\s+ap_read\s+0\b.*n2\s+ap_read\s+7\b.*n3\s+ap_read\s+0\b.*ap_write", "#nodes")
        page.picture("alone")
        server.wait("ap_write_ok")
        assert "ap_read_ok" not in server.output, server.output


def write_contact_sheet(labs):
    pictures = "".join(f'<img src="{lab}.png" alt="{lab}" width="260" align="top">\n' for lab in labs)
    Path(PICTURES, "index.html").write_text(pictures)


def main():
    if not installed():
        tally.skip("the page", "Chromium is not installed")
        tally.finish()
    labs = sys.argv[1:] or ([lab for lab in lab_ids() if lab != "sockets"] if SOAK else SAMPLE)
    with contextlib.closing(Browser()) as browser, tempfile.TemporaryDirectory() as folder:
        tally.attempt("a learner can use every node", a_learner_can_use_every_node, browser, folder)
        for lab in labs:
            tally.attempt(lab, the_first_request_succeeds, browser, folder, lab)
    if PICTURES:
        write_contact_sheet(labs)
    tally.finish()


if __name__ == "__main__":
    main()
