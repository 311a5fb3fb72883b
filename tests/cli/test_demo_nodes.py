#!/usr/bin/env python3
"""Files from release 0.3.0 name the demos' nodes by their paths in tests/nodes."""
import json
import sqlite3

from harness import ROOT, Case, main


class OldPaths(Case):
    def test_a_scenario_finds_its_node(self):
        for lab, old in ("lamport", "tests/nodes/demos/lamport.py"), ("shard", "tests/nodes/shard_ring.py"):
            (self.folder / "a.scenario").write_text(f"scenario: 1\nlab: {lab}\nnode: {old}\ncaption: a\ngo 10\n")
            self.assertIn("The end", self.dlab("demo", "a.scenario"))

    def test_a_stored_run_repeats(self):
        self.dlab("test", "lamport", "-t", "count-two", "--seed", "1", "--", "python3",
                  ROOT / "solutions/demos/lamport.py")
        stored, = self.folder.glob(".dlab/runs/lamport.*.db")
        db = sqlite3.connect(stored, isolation_level=None)
        command = json.dumps(["python3", str(ROOT / "tests/nodes/demos/lamport.py")])
        self.assertEqual(db.execute("UPDATE meta SET value = ? WHERE key = 'command'", [command]).rowcount, 1)
        db.close()
        self.assertIn("the same run again", self.dlab("replay", stored, "--again"))


if __name__ == "__main__":
    main()
