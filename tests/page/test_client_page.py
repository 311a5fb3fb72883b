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

sys.path[1:1] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "cli")]
from browser import Browser, installed  # noqa: E402
from client_page import DESKTOP, PICTURES, Window  # noqa: E402
from harness import DLAB, SOAK, tally  # noqa: E402
from serving import Server, SharedServer, Visitor, eventually, reserved_port  # noqa: E402
from tiers import lab_ids  # noqa: E402
from tmux_terminal import Terminal  # noqa: E402

SAMPLE = "echo", "quorum", "pbft", "two-phase-commit"


def the_first_request_succeeds(browser, folder, lab):
    with SharedServer(folder, lab, "-f", "sim") as server, contextlib.closing(Window(browser, server.url)) as page:
        page.shows("talking to")
        kind = page.run("document.querySelector('.own form')?.dataset.type")
        if not kind:  # its values refresh themselves
            page.shows("read just now")
        elif lab == "etcd":  # its followers refuse without naming the leader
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
        page.shows(r"n1\s+AP register\s+0\b.*n2\s+AP register\s+7\b.*n3\s+AP register\s+0\b.*Write", "#nodes")
        page.picture("alone")
        server.wait("ap_write_ok")
        assert "ap_read_ok" not in server.output, server.output


def a_stopped_clock_is_no_outage(browser, folder):
    with contextlib.closing(Terminal(Path(folder, "tmux"))) as terminal:
        terminal.start(folder, (DLAB, "run", "cap", "--serve", "--watch", "-f", "sim", "--port", "0"))
        url = "http://" + re.search(r"localhost:\d+", terminal.wait(r"curl localhost:\d+/").text)[0]
        with contextlib.closing(Window(browser, url)) as page:
            page.shows("read just now.*read just now")
            terminal.press("Space")
            page.shows(r"clock is stopped.*read ([3-9]|\d\d+) s ago")
            page.run("document.querySelector('form[data-type=ap_write] button').click()")
            page.shows("Waiting for the clock")
            assert "No answer" not in page.text(), page.text()
            page.picture("stopped")
            terminal.press("Space")
            page.shows(r"\A(?!.*clock).*Succeeded")


def a_transaction_is_told_in_words(browser, folder):
    with Server(folder, "txn", "-f", "sim") as server, \
            contextlib.closing(Window(browser, f"http://localhost:{server.port}")) as page:
        page.shows("Node n1")
        told = page.succeeds("txn", txn='[["r",7,null],["w",7,5],["r",7,null]]')
        assert re.search(r"read key 7: no value\.\s+It wrote 5 to key 7\.\s+It read key 7: 5", told), told


def own_posts_stay_marked(browser, folder):
    with SharedServer(folder, "chat", "-f", "sim") as server, contextlib.closing(Window(browser, server.url)) as page:
        page.shows("talking to n1")
        server.type("pause n1")
        page.submit("say", text="reloaded")
        same_visitor = Visitor(server.url, page.run("visitor.id"))
        page.run("fetch('page/lab').then(() => 0)")  # it follows the post
        eventually(lambda: "previous request" in str(same_visitor.post("/n2/read").body))
        page.page("Page.navigate", url=server.url)
        page.shows("Outcome unknown")
        server.type("resume n1")
        page.shows("reloaded", ".mine")
        for number in range(13):
            page.send("say", text=number)  # most are too fast, and are not sent
        Visitor(server.url, "other").post("/n1/say", text="reloaded")
        page.shows("reloaded.*reloaded", ".chat")
        page.shows(r"\Areloaded\Z", ".chat li:not(.mine)")
        page.picture("own-posts")


def text_that_was_not_sent_is_kept(browser, folder):
    with reserved_port() as port, contextlib.ExitStack() as stack:
        words = "chat", "-f", "sim", "--port", port
        with SharedServer(folder, *words) as server:
            page = stack.enter_context(contextlib.closing(Window(browser, server.url)))
            page.shows("talking to")
        page.shows("cannot reach dlab")
        assert "Not sent" in page.send("say", text="kept")
        page.picture("unsent")
        with SharedServer(folder, *words):
            page.shows(r"\A(?!.*cannot reach).*restarted")
            assert '"kept"' in page.succeeds("say") + page.text(".entry:first-child")


def a_missing_key_and_large_numbers(browser, folder):
    for lab, kind, texts in (("cap", "ap_write", ["9" * 23, "-" + "9" * 23]),
                             ("raft-kv", "write", ["9" * 23, "1e999", f'{{"a": [{2 ** 63}]}}'])):
        with SharedServer(folder, lab, "-f", "sim") as server, contextlib.closing(Window(browser, server.url)) as page:
            page.shows("talking to")
            for text in texts:
                page.submit(kind, value=text)
                assert "too large" in page.run("document.querySelector('input:invalid').validationMessage"), text
            assert not page.text(".entry")
            page.succeeds(kind, value="9" * 18)
            if lab == "raft-kv":
                page.click(".own summary")
                eventually(lambda: "✓ The key has no value" in page.send("read", key="absent"), page.text)
                page.picture("missing-key")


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
        tally.attempt("a stopped clock is no outage", a_stopped_clock_is_no_outage, browser, folder)
        tally.attempt("a transaction is told in words", a_transaction_is_told_in_words, browser, folder)
        for case in own_posts_stay_marked, text_that_was_not_sent_is_kept, a_missing_key_and_large_numbers:
            tally.attempt(case.__name__.replace("_", " "), case, browser, folder)
        for lab in labs:
            tally.attempt(lab, the_first_request_succeeds, browser, folder, lab)
    if PICTURES:
        write_contact_sheet(labs)
    tally.finish()


if __name__ == "__main__":
    main()
