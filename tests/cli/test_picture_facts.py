#!/usr/bin/env python3
"""Filters, plots and pictures agree with the run that they show."""
import re
import shutil
import sqlite3
from contextlib import closing

from harness import ROOT, Case, main

NOTE_SHELL_COMMAND = 1002  # core/trace/event_types.h
LATE_REPLY = "go 1s\nisolate n1\ngo 1s\nheal\nslow n2 1us\npause n2\n" \
    "send n2 propose command=a\ngo 6s\nresume n2\ngo 100ms\n"


class Facts(Case):
    env = {"LC_ALL": "C.UTF-8"}

    def screen(self, keys: str, run: str = "run.db") -> str:
        return self.dlab("open", run, "--size", "120x60", "--keys", keys, "--still", "-")

    def run_raft(self) -> None:
        self.dlab("run raft --fabric sim --store run.db", typed=LATE_REPLY)

    def test_a_filter_matches_a_whole_field(self) -> None:
        self.dlab("run raft --fabric sim --store run.db", typed="go 1s\nkill leader\ngo 1s\n")
        self.assertIn("last_log_term=0", self.screen("2Gftype=request_vote\n"))
        self.assertIn("No row matches", self.screen("2Gftype=request_vote term=0\n"))
        terms = re.findall(r"request_vote term=(\d+)", self.screen("2Gftype=request_vote term=1\n"))
        self.assertEqual(set(terms), {"1"})
        self.assertIn('role="leader"', self.screen("2Gfrole=leader\n"))
        self.assertNotIn('role="leader"', self.screen("2Gfrole=lead\n"))
        for term in "term>=2", "n3>n4", "term!=1":
            self.assertIn("a filter has no <, > or !=", self.screen(f"2f{term}\n"))

    def test_a_typed_fault_has_one_row(self) -> None:
        self.run_raft()
        rows = self.screen("2Gf!append_entries !request_vote !state !log:\n")
        self.assertEqual(re.findall(r"isolate|heal|cut n", rows), ["isolate", "heal"])
        self.assertIn("cut n1", self.screen("2Gfkind=fault\n"))

    def test_a_fault_that_takes_time_has_one_row_too(self) -> None:
        """On Docker, a fault takes effect some events after its command. This imitates such a run."""
        self.run_raft()
        with closing(sqlite3.connect(self.work / "run.db")) as db, db:
            seq, = db.execute("SELECT seq FROM events WHERE CAST(text AS TEXT) = '> isolate n1'").fetchone()
            for old, new in (seq, -1), (seq - 1, seq), (-1, seq - 1):
                db.execute("UPDATE events SET seq = ? WHERE seq = ?", (new, old))
        self.assertIn("cut n1", self.screen("2Gf!append_entries !request_vote !state !log:\n"))  # as in a fork
        with closing(sqlite3.connect(self.work / "run.db")) as db, db:
            db.execute("UPDATE events SET arg = ? WHERE CAST(text AS TEXT) = '> slow n2 1us'", (NOTE_SHELL_COMMAND,))
        rows = self.screen("2Gf!append_entries !request_vote !state !log:\n")
        self.assertEqual(re.findall(r"isolate|heal|cut n", rows), ["isolate", "heal"])

    def test_a_late_reply_is_a_timeout_without_the_history_too(self) -> None:
        """A run that is still in progress has no history."""
        self.run_raft()
        self.assertIn("too late: ", self.screen("5G"))
        shutil.copy(self.work / "run.db", self.work / "live.db")
        with closing(sqlite3.connect(self.work / "live.db")) as db, db:
            db.execute("DELETE FROM ops")
        for run in "run.db", "live.db":
            self.assertRegex(self.screen("3vG", run), "ok: 0 .* error: 0 .* timeout: 1")

    def test_a_request_to_a_paused_node_is_an_operation(self) -> None:
        self.dlab("run echo --fabric sim --store run.db", typed="pause n2\nsend n2 echo echo=waiting\ngo 100ms\n")
        self.assertRegex(self.screen("5G"), 'echo="waiting" +no reply')

    def test_a_held_link_is_not_called_slow(self) -> None:
        self.dlab("run raft --fabric sim --store run.db",
                  typed="go 1s\nhold n1 > n2 every request_vote\nlatency n1 > n3 80ms\ngo 10ms\n")
        self.assertIn("held to n2, slow to n3", self.screen("1G"))

    def test_a_diagram_has_its_faults_in_words(self) -> None:
        said = {"latency n2 > n3 500ms": "messages take 500 ms from n2 to n3",
                "isolate n1": "no link between n1 and n2 n3", "cut n3 > n2": "no link from n3 to n2",
                "loss 30%": "30% message loss from any node to any node", "heal": "a healed network"}
        (self.work / "a.scenario").write_text("scenario: 1\nlab: echo\ncaption: Faults.\nview: flow\nmessages: *\n" +
                                              "".join(f"{fault}\n" for fault in said) + "caption: The end.\n")
        screen = self.dlab("demo a.scenario --record - --step 2 --size 100x40")
        self.assertEqual(re.findall("═ +([^═]+?) +═", screen), list(said.values()))

    def test_a_timer_that_is_fired_early_moves_no_bar(self) -> None:
        """The node's clock skips to the timer, and is then ahead of the run's time."""
        (self.work / "node.py").write_text(f"""import sys
sys.path += [{str(ROOT / "solutions/demos")!r}, {str(ROOT / "core/sdk/python")!r}]
import dlab, drawing
node = dlab.Node()
picture, bar = drawing.Timeline(node, "axis:a"), {{}}
def extend(msg):
    bar.update(from_=bar.get("from_", node.now()), to=node.now() + 100, max=node.now() + 100)
    picture.draw([drawing.item("bar", row="r", unit="ms", **bar)])
    node.timer("late", 9000, lambda: None)
    node.reply(msg, {{"type": "extend_ok"}})
node.on("extend", extend)
node.run()
""")
        self.dlab("run -n 1 --fabric sim --store run.db -- python3 node.py",
                  typed="go 300ms\nn1 extend\nfire n1 late\ngo 100ms\nn1 extend\n")
        ticks = re.search(r"(?m)^ ms +([\d ]+)$", self.screen("1G"))[1].split()
        self.assertEqual((ticks[0], ticks[-1]), ("300", "500"))

    def test_the_store_keeps_a_bar_for_each_value(self) -> None:
        screen = self.dlab("demo cache-lease --record - --step 5 --size 100x30")
        self.assertRegex(screen, r"store .*value 20 .*value 30")
        self.assertNotIn("expired", screen)

    def test_a_question_does_not_show_the_violation_that_answers_it(self) -> None:
        """The read is sent and answered at the time of step 5."""
        for step, is_shown in (5, False), (6, True):
            screen = self.dlab(f"demo stale-read --record - --step {step} --size 100x30")
            self.assertEqual("no stale reads" in screen, is_shown, screen)

    def test_an_axis_has_the_times_of_the_run(self) -> None:
        (self.work / "node.py").write_text("""import json, sys
for line in sys.stdin:
    msg = json.loads(line)
    kind, src = msg["body"]["type"], msg["dest"]
    bar = {"row": "r", "from": "now", "to": "now" if kind == "end" else None, "open": True, "unit": "ms"}
    report = {"type": "show", "what": "axis:a", "at": "bar", "text": bar}
    reply = {"type": kind + "_ok", "in_reply_to": msg["body"]["msg_id"]}
    for dest, body in [("dlab", report)] * (kind != "init") + [(msg["src"], reply), ("dlab", {"type": "done"})]:
        print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
""")
        self.dlab("run -n 1 --fabric sim --store run.db -- python3 node.py",
                  typed="go 300ms\nn1 begin\ngo 200ms\nn1 end\n")
        ticks = re.search(r"(?m)^ ms +([\d ]+)$", self.screen("1G"))[1].split()
        self.assertEqual((ticks[0], ticks[-1]), ("300", "500"))

    def test_a_second_leadership_leaves_the_bar_of_the_first_alone(self) -> None:
        (self.work / "twice.scenario").write_text(
            "scenario: 1\ntitle: Twice\nlab: etcd\nnode: solutions/demos/etcd.py\nnodes: 3\nlatency: 20ms\n\n"
            "caption: n1 leads.\nwait board n1 role=leader\ncut n1 | etcd\ngo 3000\nheal\nfire n1\n"
            "kill n2\nkill n3\nwait board n1 role=leader\ngo 100\n\n"
            "caption: n1 leads again.\nexpect picture n1-leads token 3\n")
        self.dlab("demo twice.scenario --check")


if __name__ == "__main__":
    main()
