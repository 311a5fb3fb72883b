#!/usr/bin/env python3
"""Rust workspaces as Cargo projects: conversions, hashes, the list of members, grading and the layout with rust.mk.

Only DLAB_SOAK=1 runs the tests that grade, or compile more than once.
usage: test_rust_project.py [TEST...]
"""
import hashlib
import hmac
import json
import os
import re
import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, SOAK, main
import workspace  # first, because it sets PATH
import starters

slow = unittest.skipUnless(SOAK, "it runs only with DLAB_SOAK")
ECHO = ROOT / "solutions/echo/rust/main.rs"
GRADE = ["grade", "--labs", "echo", "--seeds", "1", "--storms", "7", "-j", "1", "--single"]
CHECK_ALL = ["check", "-q", "--offline", "--workspace", "-j", "1"]


def edit(path, old, new):
    assert old in path.read_text(), (path, old)
    path.write_text(path.read_text().replace(old, new))


@unittest.skipUnless("rust" in workspace.installed(), "it needs rustc and cargo")
class Project(starters.StarterCase):
    def setUp(self):
        super().setUp()
        self.dlab("new", "work", "--lang", "rust", "--main-path", cwd=self.folder)
        self.work = self.folder / "work"

    def members(self):
        metadata = json.loads(self.call(self.work, "cargo", "metadata", "--offline", "--format-version", "1"))
        return {package["name"] for package in metadata["packages"]} - {"dlab"}

    def entries(self):
        return json.loads((self.work / "dlab.json").read_text())["labs"]

    def use_old_workspace(self):
        """As commit e03e90db made it, with a solved echo and no other lab."""
        self.call(self.folder, "tar", "xf", ROOT / "tests/compat/releases/e03e90db-rust.tar.xz")
        self.work = self.folder / "workspace"

    def submit(self, name, files):
        for target, source in files.items():
            (self.folder / name / target).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(self.work / source, self.folder / name / target)
        return name

    def repairs(self, name, status=0):
        return self.dlab(*GRADE, name, "--box", "none", "--dry-run", cwd=self.folder, status=status)

    def expect_full_points(self, name):
        output = self.dlab(*GRADE, name, "-o", f"grades-{name}", cwd=self.folder)
        self.assertRegex((self.folder / f"grades-{name}/grades.csv").read_text(), rf'"{name}",100,', output)

    def test_conversions_and_hashes(self):
        shutil.copy(workspace.HERE / "rust_convert.rs", self.work / "echo/src/main.rs")
        data = bytes(range(255, -1, -1))
        expected = [f"{hashlib.sha256(data[:n]).hexdigest()} {hmac.new(data[:n], data[n:], 'sha256').hexdigest()}"
                    for n in range(200)]
        self.assertEqual(self.call(self.work, *self.command(self.work, "echo")).splitlines(), expected)

    @slow
    def test_a_lab_with_persistence(self):
        self.dlab("next", "paxos")
        shutil.copy(workspace.HERE / "rust_paxos.rs", self.work / "paxos/src/main.rs")
        self.dlab("test", "paxos", "-j", "1", "-t", "acceptor", "-t", "decree", "-t", "duel")
        output = self.call(self.work, "sh", "-c", 'echo "$0" | target/debug/paxos',
                           '{"src":"c1","body":{"type":"prepare","msg_id":1,"ballot":1}}')
        self.assertIn('"code":12,"in_reply_to":1,"text":"slot: missing"', output)

    def test_members_follow_the_folders(self):
        self.assertEqual(self.members(), self.entries().keys())
        shutil.rmtree(self.work / "raft")
        self.dlab("next", "paxos")
        self.dlab("reset", "echo")
        self.assertEqual(self.members(), self.entries().keys() - {"raft"})
        (self.work / "Cargo.toml").unlink()
        self.dlab("new", "--add", ".", "--main-path")
        self.assertEqual(self.members(), self.entries().keys())

    def test_an_edited_list_of_members(self):
        manifest = self.work / "Cargo.toml"
        head = manifest.read_text().split("members = [")[0]
        for members, expected in (("[]", set()), ("['echo', 'gone']", {"echo"}),
                                  ('["gone", "ra*"]', {"raft", "raft-kv"}),
                                  ('[ # "x", ]\r\n"echo", # a\r\n"gone" # b,\r\n]', {"echo"})):
            manifest.write_text(f"{head}members={members}\n")
            self.dlab("next", "paxos")
            self.assertEqual(self.members(), {"paxos", *expected}, manifest.read_text())
        manifest.write_text(broken := f'{head}members = ["echo')
        self.dlab("next", "paxos")
        self.assertEqual(manifest.read_text(), broken)

    def test_a_program_without_a_package(self):
        (self.work / "paxos").mkdir()
        shutil.copy(ECHO, self.work / "paxos")
        self.dlab("next", "paxos")
        self.assertIn("paxos", self.members())

    def test_old_workspaces_keep_their_layout(self):
        self.use_old_workspace()
        self.dlab("next", "raft")
        self.dlab("reset", "raft")
        (self.work / "rust.mk").unlink()
        self.dlab("new", "--add", ".")
        self.assertTrue(all("rust.mk" in entry["build"] for entry in self.entries().values()))
        self.assertIn("on_election_timeout", (self.work / "raft/main.rs").read_text())
        self.assertEqual([path.name for path in self.work.rglob("*") if path.suffix in (".mk", ".toml")], ["rust.mk"])

    def partial_submissions(self):
        """The names of incomplete submissions, each with one of its repairs."""
        shutil.copy(ECHO, self.work / "echo/src")
        package = {name: name for name in ("echo/Cargo.toml", "echo/src/main.rs")}
        yield self.submit("package", package), "added the starter's Cargo.toml"
        yield self.submit("no_sdk", {**package, "Cargo.toml": "Cargo.toml", "dlab.json": "dlab.json"}), "dlab_hmac.rs"
        yield self.submit("flattened", {"main.rs": "echo/src/main.rs", "dlab.json": "dlab.json",
                                        "Cargo.toml": "echo/Cargo.toml"}), "added the starter's rust.mk"
        (self.work / "raft/Cargo.toml").write_text("broken")
        (self.work / "target/debug").mkdir(parents=True)
        (self.work / "target/debug/echo").write_text("stale")
        yield "work", "removed the prebuilt target/"

    @slow
    def test_grading(self):
        for name, repair in self.partial_submissions():
            self.assertIn(repair, self.repairs(name))
            self.expect_full_points(name)
        shutil.rmtree(self.work / "echo")
        self.assertIn("found no code for echo", self.repairs("work", status=3))

    @slow
    def test_no_warnings_in_either_edition(self):
        self.dlab("new", "--add", ".")
        shutil.copy(workspace.HERE / "rust_convert.rs", self.work / "cap/src/main.rs")
        self.assertEqual(self.call(self.work, "cargo", *CHECK_ALL), "")
        compilers = (Path(folder, "rustc") for folder in os.get_exec_path() if Path(folder, "rustc").exists())
        new = [path for path in compilers if int(self.call(self.work, path, "-V").split(".")[1]) >= 85]
        if not new:
            self.skipTest("edition 2024 needs Rust 1.85")
        cargo = ["env", f"RUSTC={new[0]}", new[0].with_name("cargo")]
        self.assertEqual(self.call(self.work, *cargo, *CHECK_ALL), "")
        for manifest in (self.work / "Cargo.toml", *self.work.glob("*/Cargo.toml")):
            manifest.write_text(re.sub(r"rust-version.*", "", manifest.read_text()))
            edit(manifest, '"2021"', '"2024"')
        self.assertEqual(self.call(self.work, *cargo, *CHECK_ALL), "")
        self.call(self.work, "env", f"RUSTDOC={new[0].with_name('rustdoc')}", *cargo, "test", "-q", "--doc")


main()
