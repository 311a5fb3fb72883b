#!/usr/bin/env python3
"""The class page of `dlab grade` in a real browser. SHOTS=FOLDER saves screenshots of it and of a student's page."""
import base64
import os
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("", "cli")]
from browser import Browser, installed
from harness import main
from term_fixtures import BROKEN, GOOD, TermTest, course

MARKUP, LATIN_1 = "<img src=x onerror=window.ran=1>", os.fsdecode(b"Ren\xe9e")
SHOWN = "document.querySelector('.view:not([hidden])')"
WRONG = {**GOOD, "echo.py": GOOD["echo.py"].replace('m["body"].get("echo")', '"wrong"')}
ORIGINAL = {**GOOD, "echo.py": GOOD["echo.py"] + "own_work = True\n"}  # a shared file would need attention


@unittest.skipUnless(installed(), "needs Chromium")
class ClassPage(TermTest):
    def shot(self, name):
        if "SHOTS" in os.environ:
            data = self.browser.page("Page.captureScreenshot")["data"]
            pathlib.Path(os.environ["SHOTS"], name + ".png").write_bytes(base64.b64decode(data))

    def names(self):
        return self.browser.run(f"[...{SHOWN}.querySelectorAll('tbody tr:not([hidden])')]"
                                ".filter(row => row.closest('.scores')).map(row => row.querySelector('a').textContent)")

    def click(self, selector):
        self.browser.click(".view:not([hidden]) " + selector)

    def test_assignments_sorting_filters_and_names(self):
        self.put({**course("title: Distributed Systems\n"), "first/Ada": BROKEN,
                  "second": {"Ada": ORIGINAL, "Zoë O’Neil": WRONG, MARKUP: BROKEN, LATIN_1: BROKEN},
                  "roster.csv": "Name,Username\nAda,ada\n"})
        self.dlab("first", "--course", "course", "--labs", "one")
        self.dlab("second", "--labs", "two", "--roster", "roster.csv", "--yes")
        self.browser = browser = Browser((1200, 1400))
        self.addCleanup(browser.close)
        browser.open(self.folder / "grades/index.html")
        self.shot("class")
        self.assertEqual(self.names(), [MARKUP, "Ada", "Renée", "Zoë O’Neil"])
        text = browser.run("document.body.innerText")
        for part in "scored 0 points", "matches no student", "All submissions":
            self.assertEqual(text.count(part), 1, part)
        self.assertIsNone(browser.run("window.ran"))
        for position in -1, 0:
            self.click("th.n button")
            self.assertEqual(self.names()[position], "Ada")
        self.click("[type=checkbox]")
        self.assertNotIn("Ada", self.names())
        self.click("[type=search]")
        browser.page("Input.insertText", text="o'neil ZOE")
        self.assertEqual(self.names(), ["Zoë O’Neil"])
        browser.run("new Promise(done => { addEventListener('hashchange', () => done()); "
                    "document.querySelector('nav a').click(); })")
        self.assertEqual(self.names(), ["Ada"])
        browser.open(self.folder / "grades/students/Zoë O’Neil/index.html")
        self.shot("student")
        self.assertEqual(browser.run("document.title"), "Zoë O’Neil – Distributed Systems")


if __name__ == "__main__":
    main()
