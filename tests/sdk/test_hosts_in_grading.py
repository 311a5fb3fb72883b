#!/usr/bin/env python3
"""Hosts under --box: their traces equal those of cold starts, and memory that a node keeps in one earns no points."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import DLAB, ROOT, SOAK, main
import workspace  # first, because it sets PATH
import starters

COLD_STORMS = 5
HOSTED_STORMS = 12 if SOAK else 2
# Root needs this capability to create a sandbox. Without it, nodes run as separate users.
WITHOUT_SANDBOX = ["setpriv", "--bounding-set=-setfcap"]
# The host does not reset the properties of built-in methods.
KEEPS_MEMORY = """import * as dlab from "../dlab.js";
import fs from "node:fs";
const node = new dlab.Node();
const kept = (Math.max.kept ??= { count: 0, owner: process.env.DLAB_NODE });
node.on("generate", (msg) => node.reply(msg, { type: "generate_ok", id: %s }));
"""
RELIES_ON_MEMORY = KEEPS_MEMORY % "`${node.id} ${++kept.count}`" + "node.run();"
# Its IDs, and so the trace, show all that it can find out about other nodes and earlier incarnations.
PROBE = KEEPS_MEMORY % "`${found} ${++count}`" + """
const incarnation = (node.load("incarnation") ?? 0) + 1;
const inSandbox = node.dataDir === "/dlab/data";
const found = [kept.owner, incarnation, inSandbox && fs.existsSync("/tmp/left")];
let count = 0;
if (!inSandbox && (process.getuid() === 0 || fs.statSync(node.dataDir).uid !== process.getuid())) process.exit(1);
if (inSandbox && process.env.DLAB_NODE === "n1") fs.writeFileSync("/tmp/left", "");
node.save("incarnation", incarnation);
node.run();
"""


class HostsInGrading(starters.StarterCase):
    def prepare(self, language, source=None):
        if language not in workspace.installed():
            self.skipTest(f"{language} is not installed")
        self.folder.chmod(0o755)
        self.work = self.new(language)
        if source:
            (self.work / "unique-ids/unique-ids.js").write_text(source)

    def storms(self, first, count, *wrapper):
        """The runs of the report. Sets self.warnings."""
        done = subprocess.run([*wrapper, DLAB, "test", "unique-ids", "-t", "storm", "--box", "-j", "1",
                               "--seed", str(first), "--seeds", str(count), "--first-failure", "--json", "-"],
                              cwd=self.work, env=starters.ENV, capture_output=True, text=True, timeout=600)
        self.warnings = done.stderr
        if done.returncode == 3 and "sandbox" in done.stderr:
            self.skipTest("the sandbox is unavailable")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)["tests"][0]["runs"]

    def check_traces(self, *wrapper):
        fast = self.storms(1, COLD_STORMS + HOSTED_STORMS, *wrapper)
        if "another user" in self.warnings and not all(up.stat().st_mode & 1 for up in DLAB.parents):
            self.skipTest("other users cannot read the host's files")
        cold = self.storms(1 + COLD_STORMS, HOSTED_STORMS, *wrapper, "env", "DLAB_REUSE=0")
        self.assertEqual([f"{run['verdict']} {run['starts']['method']}" for run in fast + cold],
                         ["passed cold"] * COLD_STORMS + ["passed host"] * HOSTED_STORMS +
                         ["passed cold"] * HOSTED_STORMS)
        self.assertEqual([run["hash"] for run in fast[COLD_STORMS:]], [run["hash"] for run in cold])

    def test_a_host_serves_one_node(self):
        self.prepare("javascript", PROBE)
        self.check_traces()

    @unittest.skipUnless(SOAK and os.geteuid() == 0, "only with DLAB_SOAK=1, as root")
    def test_separate_users(self):
        self.prepare("javascript", PROBE)
        self.check_traces(*WITHOUT_SANDBOX)
        self.assertIn("another user", self.warnings)

    @unittest.skipUnless(SOAK, "only with DLAB_SOAK=1")
    def test_java(self):
        self.prepare("java")
        shutil.copy(ROOT / "solutions/unique-ids/java/Main.java", self.work / "src/main/java/unique_ids")
        self.check_traces()

    def test_a_node_that_relies_on_kept_memory_fails(self):
        self.prepare("javascript", RELIES_ON_MEMORY)
        last = self.storms(1, 50)[-1]
        self.assertEqual((last["verdict"], last["starts"]["method"]), ("failed", "cold"))
        self.assertIn("unique", last["rule"].lower())


main()
