#!/usr/bin/env python3
"""A verdict names only what the trace convicts, and `look` shows the messages that carry its subject."""
import json
import re
import sys

from harness import ROOT, Case, main

sys.path.insert(0, str(ROOT / "tests/labs"))
from disguises import header
from recorded_seeds import seed_of


class Suspects(Case):
    env = {"COLUMNS": "200", "DLAB_RERUN": "0", "PYTHONPATH": str(ROOT / "core/sdk/python")}

    def fail_test(self, lab, test, seed, node):
        """Returns the verdict, and keeps its finding and its events."""
        verdict = self.dlab("test", lab, "-t", test, "--seed", seed, "-j", 1, "--no-shrink", "--json", "out.json",
                            "--", sys.executable, node, status=1)
        self.run_report = json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0]
        self.finding = self.run_report["explanation"]["finding"]
        return verdict

    def fail_wrong(self, name):
        node = ROOT / f"tests/wrong/{name}.py"
        return self.fail_test(node.parent.name, header(node, "test").split()[0], seed_of(node), node)

    def fail_edited(self, lab, test, seed, *edits):
        """The reference, with each (old, new) replaced."""
        source = (ROOT / f"solutions/{lab}/python/{lab}.py").read_text()
        for old, new in edits:
            self.assertIn(old, source)
            source = source.replace(old, new)
        (self.work / "node.py").write_text(source)
        return self.fail_test(lab, test, seed, "node.py")

    def fail_changed(self, lab, test, seed, line, added):
        """The reference, with more code after a line."""
        source = (ROOT / f"solutions/{lab}/python/{lab}.py").read_text()
        changed, count = re.subn(rf"^( *){re.escape(line)}$", rf"\g<0>\n\1{added}", source, flags=re.M)
        self.assertEqual(count, 1)
        (self.work / "node.py").write_text(changed)
        return self.fail_test(lab, test, seed, "node.py")

    def claims(self, words):
        return [claim for claim in self.finding["claims"] if words in claim["says"]]

    def events(self):
        return {event["seq"]: event for event in map(json.loads, self.dlab("replay --json --all").splitlines())}

    def test_a_relay_has_not_served_the_read(self):
        self.fail_wrong("shard/puts_old_over_new")
        events = self.events()
        inputs = [events[events[claim["seq"]]["cause"]].get("type") for claim in self.claims("served")]
        self.assertEqual(inputs[1:], ["put", "get"])
        self.assertRegex(self.dlab("replay --steps"), r"<- n\d+ +take ")

    def test_a_wrong_total_follows_its_transfer_to_each_participant(self):
        self.fail_wrong("two-phase-commit/applies_twice")
        self.assertRegex(self.run_report["seen"], "matches the transfer from")
        look = self.dlab("replay --steps")
        number = re.search(r"decide number=(\d+) .*got a second decide", look)[1]
        self.assertEqual(len(set(re.findall(rf"(n\d) <- n1 +decide number={number}", look))), 2, look)

    def test_two_leaders_create_different_no_ops(self):
        verdict = self.fail_changed("raft", "elect-stale-leader", 1, "answer.update(self.conflict(prev))",
                                    'self.follow_commit(body["leader_commit"], self.last_index())')
        self.assertEqual(len(self.claims("applied a no-op")), 2)
        self.assertIn("commit index", verdict.unwrapped)

    def test_a_label_without_an_event_names_its_subject(self):
        verdict = self.fail_wrong("reconcile/merges_list")
        self.assertIn("[n2 never reconciled deployment web]", verdict)
        self.assertEqual([self.events()[seq]["type"] for seq in self.run_report["evidence"]][-1], "delete_ok")

    def test_every_copy_of_an_add_is_shown(self):
        forget = '[seen.pop(key) for key in list(seen) if key[:2] == request["key"][:2]]'
        counts = []
        for seed in range(1, 7):
            self.fail_changed("exactly-once", "loss", seed, 'value += request["delta"]', forget)
            if copies := re.search(r"n1 received (\d) messages", self.run_report["seen"]):
                counts.append(int(copies[1]))
                self.assertNotRegex(self.run_report["seen"], r"between (\S+ s) and \1")
                self.assertEqual(len(self.claims("received")), min(counts[-1], 5))
        self.assertGreater(max(counts), 2)

    def test_a_message_that_only_names_a_key_does_not_hand_it_over(self):
        stored = 'self.awaited.remove(msg["src"])\n'
        announce = '''for key in part:
                for peer in self.node.node_ids:
                    self.node.send(peer, {"type": "moved", "key": key})
                del self.table[key]'''
        self.fail_edited("shard", "directory", 1, (stored, f"{stored}            {announce}\n"),
                         ("    def save(self):\n",
                          '    def save(self):\n        self.node.on("moved", lambda msg: None)\n'))
        events = self.events()
        received, = self.claims("received the key")
        self.assertEqual(events[received["seq"]]["type"], "take")
        self.assertEqual(events[self.claims("does not list it")[0]["seq"]]["src"], events[received["seq"]]["dst"])

    def test_every_remove_that_may_have_cancelled_an_add_is_listed(self):
        self.fail_edited("crdt", "orset-rounds", 1,
                         ('self.adds[f"{self.node.node_id}.{self.counter}"] = element',
                          'self.adds[f"any.{self.counter}.{element}"] = element'))
        removes = re.findall(r"n\d removed", self.run_report["seen"])
        self.assertGreater(len(removes), 1)
        self.assertEqual(len(self.claims("got a remove")), len(removes))

    def test_an_entry_without_a_readable_term_is_given_none(self):
        handler = "    def on_append_entries(self, src, body):\n"
        forget = "        del self.log[self.commit:]\n        self.reported = None\n        self.report()\n"
        self.fail_edited("raft-kv", "map-basic", 1, (handler, handler + forget),
                         ('"entries": entries,', '"entries": [[entry] for entry in entries],'),
                         ('body["entries"]', '[entry for entry, in body["entries"]]'))
        self.assertRegex(self.run_report["expected"], r"keeps entry \d+ unless")

    def test_a_duplicate_is_the_copy_that_arrives_later(self):
        self.fail_wrong("two-phase-commit/applies_twice")
        look, first, overtaken = self.dlab("replay --steps --all"), {}, 0
        for seq, event in self.events().items():
            row = event["kind"] == "recv" and re.search(rf"^\W*{seq} .* <- .*", look, re.M)
            is_first = event["kind"] == "recv" and first.setdefault(event["msg"], seq) == seq
            if row:
                self.assertEqual("(a duplicate)" in row[0], not is_first, row[0])
                overtaken += is_first and event.get("copy", False)
        self.assertGreater(overtaken, 0)


if __name__ == "__main__":
    main()
