#!/usr/bin/env python3
"""Credentials in socket traffic reach neither a run file, nor the screen, nor an export; and exports hide them in a run
that 0.12.0 stored. `test_credentials.py --record TREE` makes that run again, with a built source tree of 0.12.0."""
import base64
import lzma
import re
import shutil
import sys
import tempfile
from pathlib import Path

from harness import ROOT, Case, main, run
from maelstrom_case import needs_virtual_time

sys.path.insert(0, str(ROOT / "tests/nodes"))
from credentials_peer import CONVERSATIONS, secret  # noqa: E402

OLD_RUN = ROOT / "tests/compat/releases/c46db12b7-credentials.db.xz"
FORMATS = "json shiviz mermaid svg plot html player otlp edn".split()
DEMO = """scenario: 1
title: Logins
nodes: 2
sockets: yes

caption: n2 logs in, and some of its packets are lost.
loss 10%
wait 40s
"""
RECORD = "demo logins.scenario --record run.db -- python3 credentials_peer.py"


def prepare(folder):
    shutil.copy(ROOT / "tests/nodes/credentials_peer.py", folder)
    (folder / "logins.scenario").write_text(DEMO)


def encodings(word):
    """Base64 has three forms, depending on the word's position."""
    forms = [word, word.hex().encode(), word.hex().upper().encode()]
    return forms + [base64.b64encode(word[skipped:])[:-4] for skipped in range(3)]


def revealed(data):
    """The conversations of which either half of the secret is in the bytes."""
    data = re.sub(rb"\\u00([0-9a-f]{2})|%([0-9a-fA-F]{2})", lambda m: bytes([int(m[1] or m[2], 16)]), data)
    return {name for name in CONVERSATIONS for half in secret(name).split(b"-")
            if any(form in data for form in encodings(half))}


class Credentials(Case):
    def assert_every_view_hides_them(self):
        for name in FORMATS:
            whole = "--most 9999" if name in ("svg", "mermaid") else ""
            self.dlab(f"export run.db --as {name} -o out.{name} {whole}")
        for name in ("copy.db", "copy.html", "copy.svg", "copy.txt"):
            self.dlab(f"demo run.db --record {name}")
        for number, words in enumerate(("replay run.db --all", "replay run.db --json", "demo run.db --plain")):
            (self.work / f"out.{number}").write_text(self.dlab(words, env={"COLUMNS": "300"}))
        for path in [*self.work.glob("out.*"), *self.work.glob("copy.*")]:
            self.assertEqual(revealed(path.read_bytes()), set(), path.name)
        for rest in ("finished", '"again"', "AUTH (hidden); GET visible", "Host: visible", "amqp://lab:(hidden)@n3"):
            self.assertIn(rest, (self.work / "out.json").read_text())
        self.assertIn("Host: visible", self.dlab("export copy.db --as json"))

    @needs_virtual_time
    def test_a_new_run(self):
        prepare(self.work)
        self.dlab(RECORD)
        self.assertEqual(revealed((self.work / "run.db").read_bytes()), set())
        self.assert_every_view_hides_them()

    def test_a_run_of_0_12_0(self):
        stored = lzma.decompress(OLD_RUN.read_bytes())
        self.assertEqual(set(CONVERSATIONS) - revealed(stored), {"nats", "login"})
        (self.work / "run.db").write_bytes(stored)
        self.assert_every_view_hides_them()
        self.assertEqual((self.work / "run.db").read_bytes(), stored)


if __name__ == "__main__" and sys.argv[1:2] == ["--record"]:
    with tempfile.TemporaryDirectory() as scratch:
        prepare(Path(scratch))
        run(Path(sys.argv[2]).resolve() / "build/dlab", *RECORD.split(), cwd=scratch)
        OLD_RUN.write_bytes(lzma.compress((Path(scratch) / "run.db").read_bytes()))
elif __name__ == "__main__":
    main()
