#!/usr/bin/env python3
"""A shared run on the projector: the QR code in a picture of xterm, the table of nodes, and the lecturer's keys."""
import os
import re
import shutil
import subprocess

from harness import DLAB, Case, main, run
from serving import Visitor, eventually
from tmux_terminal import Terminal

CHAT = DLAB, "run", "chat", "--share", "--watch", "-f", "sim", "--port", "0"
CODESPACE = "https://a-rather-long-name-5g4xq7vw9jr2c6p-8400.forwarded.example"


class QrCode(Case):
    def spawn(self, *command, **options):
        process = subprocess.Popen(command, cwd=self.folder, stderr=subprocess.DEVNULL, **options)
        self.addCleanup(process.communicate)
        self.addCleanup(process.terminate)
        return process

    def scan(self, text, background, *words):
        if not all(map(shutil.which, ("Xvfb", "xterm", "zbarimg"))):
            self.skipTest("Xvfb, xterm or zbarimg is not installed")
        screen = self.spawn("Xvfb", "-displayfd", "1", "-screen", "0", "900x560x24", "-fbdir", self.folder,
                            stdout=subprocess.PIPE)
        self.spawn("xterm", "-display", f":{int(screen.stdout.readline())}", "-geometry", "80x24", "-fa", "Monospace",
                   "-fs", "12", "-tn", "xterm-256color", "-fg", text, "-bg", background, "-e", *CHAT, *words,
                   env={**os.environ, "LC_ALL": "C.UTF-8", "NO_COLOR": ""})
        picture = f"{os.environ.get('PICTURES', self.folder)}/{self.id()}.xwd"
        return eventually(lambda: run("zbarimg", "--nodbus", "--raw", "-Sdisable", "-Sqrcode.enable",
                                      shutil.copy(self.folder / "Xvfb_screen0", picture), status=None).stdout.strip())

    def test_on_a_dark_background(self):
        self.assertEqual(Visitor(self.scan("white", "black"), 1).state().status, 200)

    def test_on_a_light_background(self):
        self.assertEqual(Visitor(self.scan("black", "white"), 1).state().status, 200)

    def test_with_a_long_address(self):
        self.assertRegex(self.scan("white", "black", "--public-url", CODESPACE), rf"^{CODESPACE}/\w{{12}}/$")


class Dashboard(Case):
    def setUp(self):
        super().setUp()
        self.terminal = Terminal(self.folder / "tmux")
        self.addCleanup(self.terminal.close)
        self.press, self.wait = self.terminal.press, self.terminal.wait
        self.terminal.start(self.folder, CHAT, width=80, height=24)
        self.url = re.search(r"http://\S+", self.wait(r"http://\S+/\w{12}/").text)[0]
        self.addCleanup(self.wait, "status=0")
        self.addCleanup(self.press, ":quit!\r")

    def test_each_node_has_its_counts(self):
        visitors = [Visitor(self.url, i) for i in range(4)]
        nodes = [visitor.state().body["node"] for visitor in visitors]
        self.wait(r"n1 +2 people")
        self.press("Enter", ":isolate n2\r:kill n3\r")
        self.wait("n3 .*down")
        for visitor, node in zip(visitors, nodes):
            visitor.post(f"/page/{node}/say", text="hi")
        self.assertNotIn("say", self.wait(r"n1 +2 +2 +0 +0.*\n n2 +1 +0 +0 +1.*\n n3 +1 +0 +1 +0").text)
        self.press("J")
        self.wait("Join the cluster")

    def test_one_key_hides_all_text_even_after_an_undo(self):
        visitor = Visitor(self.url, 1)
        self.press("Enter")
        visitor.post("/n1/say", text="rude\x1b[2J")
        self.wait(r"rude.*\[2J")
        self.press(":kill n3\r")
        self.wait("n3 .*down")
        self.press("X")
        self.wait("Visitors are paused")
        state = eventually(lambda: (body := visitor.state().body)["paused"] and body)
        for key in "234568u1":
            self.press(key)
            self.assertNotIn("rude", self.terminal.settle().text)
        eventually(lambda: visitor.state().body["run"] != state["run"])
        self.assertIn("paused", visitor.post("/n1/say", text="more").body["text"])
        self.wait("X resume")
        self.press("X")
        self.wait("rude")
        eventually(lambda: not visitor.state().body["paused"])


if __name__ == "__main__":
    main()
