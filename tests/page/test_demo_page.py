#!/usr/bin/env python3
"""The pages of three demos and of a scenario full of markup, in a real browser."""
import json
import os
import pathlib
import re
import shutil
import sqlite3
import sys
import tempfile
import unittest
from contextlib import closing

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import dlab, main
from browser import Browser, installed

DEMOS = ("paxos-adopt", "etcd-failover", "circuit-breaker")
LAPTOP, PHONE = (1366, 700), (360, 720)
MARKUP = "</script><img src=x onerror=window.ran=1>"
NODE = """import json, sys
for line in sys.stdin:
    msg = json.loads(line)
    reply = {"type": msg["body"]["type"] + "_ok", "in_reply_to": msg["body"]["msg_id"]}
    cell = {"type": "show", "what": "log", "at": msg["body"]["type"], "text": "<img/>"}
    for dest, body in (("dlab", cell), (msg["src"], reply)):
        print(json.dumps({"src": msg["dest"], "dest": dest, "body": body}), flush=True)
"""
SCENARIO = f"""scenario: 1
title: {MARKUP}
summary: {MARKUP}
command: python3 node.py
nodes: 1
caption: {MARKUP}
question: {MARKUP}
note: {MARKUP}
go 100
n1 echo echo=hi
"""
# The page's clock is stopped, and advance(ms) moves it and waits for a frame.
MANUAL_CLOCK = """(() => {
  let now = 0;
  performance.now = () => now;
  window.advance = ms => { now += ms; return new Promise(done => requestAnimationFrame(() => done())); };
})()"""
PICTURE = """Array.from(document.querySelectorAll("svg text")).filter(text => text.getBoundingClientRect().width)
  .map(text => [text.y.baseVal[0].value, text.x.baseVal[0].value, text.textContent])
  .sort((a, b) => a[0] - b[0] || a[1] - b[1]).map(word => word[2]).join("")"""


@unittest.skipUnless(installed(), "there is no Chromium")
class DemoPage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        (cls.folder / "node.py").write_text(NODE)
        (cls.folder / "markup.scenario").write_text(SCENARIO)
        for name in (*DEMOS, "markup.scenario"):
            dlab("demo", name, "--record", f"{name}.html", cwd=cls.folder)
            shutil.copy(max(cls.folder.glob(".dlab/runs/*.db"), key=os.path.getmtime), cls.folder / f"{name}.db")
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)

    def tearDown(self):
        self.assert_quiet()

    def assert_quiet(self):
        """No error, no violation of the page's policy, and no request but for the page."""
        events = self.browser.events
        self.assertEqual([e for e in events if e["method"] in ("Runtime.exceptionThrown", "Log.entryAdded")], [])
        self.assertLessEqual(sum(e["method"] == "Network.requestWillBeSent" for e in events), 1)

    def emulate(self, size=PHONE, motion="reduce", scheme="light"):
        self.browser.page("Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=1,
                          mobile=False)
        self.browser.page("Emulation.setEmulatedMedia", features=[{"name": "prefers-reduced-motion", "value": motion},
                                                                  {"name": "prefers-color-scheme", "value": scheme}])

    def open(self, name, fragment="", **device):
        self.assert_quiet()
        self.emulate(**device)
        self.browser.open(f"{self.folder / name}.html?{self.browser.number}{fragment}")  # a new URL forces a load

    def script(self, name):
        with closing(sqlite3.connect(self.folder / f"{name}.db")) as run:
            return json.loads(run.execute("SELECT value FROM meta WHERE key = 'demo'").fetchone()[0])

    def text(self):
        return self.browser.run("document.body.innerText")

    def step(self):
        return int(re.search(r"Step (\d+) of", self.text())[1])

    def picture(self):
        return self.browser.run(PICTURE)

    def test_each_step_has_its_own_text_and_a_picture(self):
        for name in DEMOS:
            self.open(name, size=LAPTOP if name == DEMOS[0] else PHONE)
            script, pictures = self.script(name), []
            for number, step in enumerate(script["steps"], 1):
                text = self.text()
                counter = f"Step {number} of {len(script['steps'])}"
                for part in (script["title"], script["summary"], counter, step.get("question", "")):
                    self.assertIn(part, text)
                self.assertEqual([each for each in script["steps"] if each["caption"] in text], [step])
                self.assertNotIn(step["note"], text)
                pictures.append(self.picture())
                self.browser.key("ArrowRight")
            self.assertGreater(len(set(pictures)), 3)
            self.assertNotRegex("".join(pictures), "Timeline|PgDn|seed")
            self.assertLess((self.folder / f"{name}.html").stat().st_size, 600_000)

    def test_keys_clicks_and_buttons(self):
        self.open("paxos-adopt")
        last = len(self.script("paxos-adopt")["steps"])
        for key, step in (("ArrowLeft", 1), ("PageDown", 2), (" ", 3), ("ArrowDown", 4), ("PageUp", 3), ("ArrowUp", 2),
                          ("End", last), ("ArrowRight", last), ("Home", 1)):
            self.browser.key(key)
            self.assertEqual(self.step(), step, key)
        for selector, step in (("#stage", 2), ("#next", 3), ("#next", 4), ("#back", 3)):
            self.browser.click(selector)
            self.assertEqual(self.step(), step, selector)
        left, top, _, _ = self.browser.box("#stage")
        for event in ("mousePressed", "mouseReleased"):
            self.browser.mouse(event, left + 20, top + 20)
        self.assertEqual(self.step(), 2)
        self.browser.click("#notes")
        self.browser.key(" ")
        note = self.script("paxos-adopt")["steps"][2]["note"]
        self.assertIn(note, self.text())
        self.browser.key("n")
        self.assertNotIn(note, self.text())

    def test_the_fragment_names_the_step(self):
        self.open("paxos-adopt", "#step-3")
        third = self.picture()
        self.browser.key("ArrowLeft")
        self.assertEqual((self.step(), self.browser.run("location.hash")), (2, "#step-2"))
        self.browser.key("ArrowRight")
        self.assertEqual(self.picture(), third)
        for fragment, step in (("step-999", len(self.script("paxos-adopt")["steps"])), ("step-0", 1), ("x", 1)):
            self.browser.run(f"new Promise(done => {{ onhashchange = () => done(); location.hash = '{fragment}'; }})")
            self.assertEqual(self.step(), step)

    def test_a_caption_waits_for_its_picture(self):
        self.open("circuit-breaker", "#step-3", motion="no-preference")
        after = self.picture()
        self.browser.key("ArrowLeft")
        before = self.picture()
        self.browser.run(MANUAL_CLOCK)
        self.browser.key("ArrowRight")
        self.browser.run("advance(document.querySelector('.current').dataset.play / 2)")
        self.assertEqual(self.step(), 2)
        self.assertNotIn(self.picture(), (before, after))
        self.browser.run("advance(10000)")
        self.assertEqual((self.step(), self.picture()), (3, after))
        self.browser.key("r")
        self.assertEqual((self.step(), self.picture()), (2, before))
        self.browser.key("ArrowRight")  # skips the rest
        self.assertEqual((self.step(), self.picture()), (3, after))

    def test_a_dark_laptop_and_a_light_phone(self):
        self.open("paxos-adopt", "#step-4")
        for size, scheme, paper, ink in ((LAPTOP, "dark", "20, 24, 29", "228, 228, 228"),
                                         (PHONE, "light", "255, 255, 255", "28, 28, 28")):
            self.emulate(size, scheme=scheme)
            self.assertEqual(self.browser.run("(e => [e.scrollWidth, e.scrollHeight])(document.documentElement)"),
                             list(size))
            scale = self.browser.run("Array.from(document.querySelectorAll('svg'))"
                                     ".find(svg => svg.clientWidth).getScreenCTM().a")
            self.assertGreater(14 * scale, 9, "the picture's font is too small")
            self.assertIn(paper, self.browser.run("getComputedStyle(document.body).backgroundColor"))
            self.assertIn(ink, self.browser.run("getComputedStyle(document.querySelector('text:not([class])')).fill"))

    def test_markup_stays_text(self):
        self.open("markup.scenario")
        self.browser.key("n")
        self.assertEqual(self.text().count(MARKUP), 5)
        self.assertEqual(self.picture().count("<img/>"), 1)
        self.browser.key("ArrowRight")  # the last step changes the picture
        self.assertEqual((self.picture().count("<img/>"), self.browser.run("location.hash")), (2, "#end"))
        self.assertEqual(self.browser.run("[document.title, window.ran, document.images.length]"), [MARKUP, None, 0])
        self.browser.run("document.body.append(Object.assign(document.createElement('script'), {text: 'ran = 2'}))")
        self.assertIsNone(self.browser.run("window.ran"))
        self.browser.wait("Log.entryAdded")
        self.browser.forget()


if __name__ == "__main__":
    main()
