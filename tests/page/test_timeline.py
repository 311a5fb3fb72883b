#!/usr/bin/env python3
"""The page of `dlab check --html`, in a real browser."""
import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, main
import histories
from browser import Browser, installed

# Draws a frame, and returns each text on the canvas with its place in the window.
DRAWN = """new Promise(done => {
  const texts = [], pen = CanvasRenderingContext2D.prototype, fillText = pen.fillText;
  pen.fillText = function (text, x, y, room) {
    const box = this.canvas.getBoundingClientRect();
    if (x >= 0 && x < box.width && y >= 0 && y < box.height) texts.push([text, box.left + x, box.top + y]);
    fillText.call(this, text, x, y, room);
  };
  document.getElementById("scroller").dispatchEvent(new Event("scroll"));
  requestAnimationFrame(() => { pen.fillText = fillText; done(texts); });
})"""


@unittest.skipUnless(installed(), "there is no Chromium")
class Timeline(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder, cls.browser = pathlib.Path(folder.name), Browser()
        cls.addClassCleanup(cls.browser.close)

    def tearDown(self):
        events = self.browser.events
        self.assertEqual([e for e in events if e["method"] in ("Runtime.exceptionThrown", "Log.entryAdded")], [])
        urls = [e["params"]["request"]["url"] for e in events if e["method"] == "Network.requestWillBeSent"]
        self.assertEqual([url for url in urls if not url.startswith("file:")], [])

    def open(self, history, *options, name="h.edn"):
        """Returns the JSON report."""
        (self.folder / name).write_text(history)
        done = subprocess.run([DLAB, "check", name, "--json", "--html", "h.html", *options], cwd=self.folder,
                              capture_output=True, check=False)
        self.browser.open(self.folder / "h.html")
        return json.loads(done.stdout)

    def text(self, name):
        return self.browser.run(f"document.getElementById('{name}').textContent")

    def drawn(self):
        return {text: (x, y) for text, x, y in self.browser.run(DRAWN)}

    def show(self, choice):
        self.browser.run(f"{{const menu = document.getElementById('filter'); menu.value = '{choice}';"
                         "menu.dispatchEvent(new Event('change'))}")

    def find(self, text):
        self.browser.key("/")
        self.browser.run(f"document.activeElement.value = {json.dumps(text)}")
        self.browser.key("Enter")
        self.browser.key("Escape")

    def walk_witness(self, report):
        for number, operation in enumerate(report["witness"], 1):
            self.browser.key("w")
            self.assertIn(f"invoked line {operation['invocation']['line']}", self.text("details"))
            self.assertIn(str(number), self.drawn())

    def test_opens_at_the_witness(self):
        report = self.open(histories.registers(60, 5, 2, stale_at=40))
        self.assertEqual((self.text("headline"), self.text("anomaly")), ("✗ linearizable: violated", "stale-read"))
        old, new, stale = report["witness"]
        labels = [f"write({old['key']}) {old['input']}", f"write({new['key']}) {new['input']}",
                  f"read({stale['key']}) → {stale['output']}"]
        drawn = self.drawn()
        self.assertEqual(sorted(labels, key=drawn.get), labels)
        self.assertEqual(drawn[labels[2]][1], drawn[f"client {stale['process']}"][1])
        self.browser.page("Input.dispatchMouseEvent", type="mouseMoved", x=drawn[labels[2]][0], y=drawn[labels[2]][1])
        self.assertIn(f"3: {labels[2]}", self.text("details"))
        self.show("all")
        self.walk_witness(report)
        self.browser.click("#jump")
        self.assertLessEqual(set(labels), set(self.drawn()))
        self.browser.click("#levels label:last-child")
        self.assertEqual((self.text("headline"), self.text("witness")), ("✓ eventual: satisfied", ""))

    def test_cycle(self):
        report = self.open(histories.long_fork())
        texts = [text for text, _, _ in self.browser.run(DRAWN)]
        self.assertEqual(sorted(text for text in texts if text in ("rw", "wr")), ["rw", "rw", "wr", "wr"])
        self.assertLessEqual({"T1", "T2", "T3", "T4"}, set(texts))
        self.assertEqual(self.text("reasons"), "".join(report["detail"]))

    def test_pass_with_every_outcome(self):
        self.open(histories.operation(0, "write", 1) + histories.event(":nemesis", "info", "kill", '"n1"') +
                  histories.operation(0, "write", "2 :error :busy", outcome="fail") +
                  histories.operation(1, "write", 3, outcome="info") + histories.event(2, "invoke", "write", 4))
        self.assertLessEqual({"write 1", "✗ write 2", "? write 3", "? write 4", "kill n1"}, set(self.drawn()))
        self.assertTrue(self.browser.run("document.getElementById('jump').hidden"))
        for key, words in (("ArrowRight", "outcome ok"), ("ArrowRight", "error busy"), ("ArrowDown", "outcome unknown"),
                           ("ArrowDown", "never completed")):
            self.browser.key(key)
            self.assertIn(words, self.text("details"))
        self.find("busy")
        self.assertEqual((self.text("found"), self.text("details")[:7]), ("1 of 1 match", "write 2"))

    def test_long_history_of_many_clients(self):
        history = histories.registers(100000, 500, 20, stale_at=70000)
        report = self.open(history, "-c", "linearizable")
        self.assertLess((self.folder / "h.html").stat().st_size, len(history))
        self.assertLess(self.browser.run("document.querySelectorAll('*').length"), 200)
        self.assertLessEqual({"1", "2", "3"}, set(self.drawn()))
        self.show("all")
        self.walk_witness(report)
        self.browser.key("0")
        self.assertLessEqual({"1", "2", "3"}, set(self.drawn()))
        self.find(f"line {history.count(chr(10))}")
        process = history.splitlines()[-1].split()[1].rstrip(",")
        self.assertIn(f"client {process}", self.text("details"))
        self.assertIn(f"client {process}", self.drawn())

    def test_values_stay_text(self):
        markup = "</script><!--<script>window.ran=1</script><img src=x onerror=window.ran=2>"
        value = json.dumps(markup)
        self.open(histories.event(":nemesis", "info", "kill", value) +
                  histories.operation(value, "read", f"[{value} nil]", f"[{value} {value}] :node {value}"),
                  name="<img src=x>.edn")
        self.browser.key("w")
        for part in ("details", "witness", "filter"):
            self.assertIn(markup, self.text(part))
        self.assertIn("<img src=x>.edn", self.browser.run("document.title"))
        harm = self.browser.run("[window.ran, document.images.length, document.scripts.length]")
        self.assertEqual(harm, [None, 0, 2])


if __name__ == "__main__":
    main()
