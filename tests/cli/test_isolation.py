#!/usr/bin/env python3
"""`dlab check` on transactions: model names, short evidence, and memory."""
import os
import re
import resource
import subprocess
import sys
import tempfile
import unittest

from harness import ROOT, main
from test_histories import DLAB, event, op, read, run, txns

sys.path.insert(0, str(ROOT / "tests/bench"))
import txn_histories  # noqa: E402

ADDRESS_SPACE = 400_000 * 1024


def txn(process, body, outcome="ok"):
    return op(process, "txn", f"[{body}]", outcome)


def concurrent(bodies):
    return "".join(event(i, kind, "txn", f"[{body}]") for kind in ("invoke", "ok") for i, body in enumerate(bodies))


class Isolation(unittest.TestCase):
    def passes(self, history, model):
        status, out = run(history, "-c", model)
        self.assertEqual(status, 0, out)

    def fails(self, history, model, anomaly, lines=None):
        """`lines` has the first line of each operation in the evidence."""
        status, out = run(history, "-c", model)
        self.assertEqual(status, 1, out)
        self.assertIn(f"      {anomaly} ", out)
        if lines:
            self.assertEqual([int(n) for n in re.findall(r"^ +lines? (\d+)", out, re.M)], lines, out)
        return out

    def test_future_read(self):
        for history in (txns("[:append :log 20]", "[:r :log [20 21]] [:append :log 21]"),
                        txns("[:w :log 20]", "[:r :log 21] [:w :log 21]")):
            self.fails(history, "read-committed", "future-read", [3])
            self.passes(history, "read-uncommitted")

    def test_evidence_omits_what_ran_in_between(self):
        for clients, model, anomaly in ((3, "strict-serializable", "G-single-realtime"),
                                        (1, "strong-session-serializable", "G-single-process")):
            between = "".join(txn(i % clients, f"[:append :b {i}]") for i in range(10))
            self.fails(txn(0, "[:append :a 1]") + between + txn(0, "[:r :a []]"), model, anomaly, [23, 1])

    def test_evidence_is_the_shortest_of_many_cycles(self):
        def ring(name, length):
            return [f"[:append :{name}{i} 1] [:r :{name}{(i + 1) % length} []]" for i in range(length)]
        for bodies, first in (ring("a", 200) + ring("b", 3), 201), (ring("b", 3) + ring("a", 200), 1):
            self.fails(concurrent(bodies), "serializable", "G2", [first, first + 1, first + 2])

    def test_session_model(self):
        history = txn(4, "[:append :cart 7]") + txn(4, "[:r :cart []]") + txn(5, "[:r :cart [7]]")
        self.assertIn("the same client ran T2 and then T1",
                      self.fails(history, "strong-session-serializable", "G-single-process", [3, 1]))
        self.passes(history, "serializable")
        self.passes(history.replace(txn(4, "[:r :cart []]"), txn(6, "[:r :cart []]")), "strong-session-serializable")
        self.passes(txn(4, "[:append :cart 7]", "info") + txn(4, "[:r :cart []]") + txn(5, "[:r :cart [7]]"),
                    "strict-serializable")

    def test_completions_alone_keep_their_clients_order(self):
        history = event(0, "ok", "txn", "[[:append :x 1]]") + event(0, "ok", "txn", "[[:r :x []]]")
        self.fails(history, "strong-session-serializable", "G-single-process")
        self.fails(history, "strict-serializable", "G-single-realtime")
        self.passes(history.replace(":process 0,", ""), "strong-session-serializable")

    def test_read_uncommitted_may_see_a_rolled_back_append(self):
        history = txn(0, "[:append :x 1]", "fail") + txns("[:r :x [1]]", "[:append :x 2]", "[:r :x [2]]")
        self.passes(history, "read-uncommitted")
        self.fails(history, "read-committed", "G1a")
        self.fails(history.replace("[2]", "[1 2]"), "read-committed", "dirty-update", [7, 1, 5])

    def test_register_returns_to_an_old_value(self):
        history = txns("[:w :x 1]", "[:w :x 2]", "[:r :x 1]")
        self.assertIn("2 is older than 1: T2 (with 2) completed before T3 (with 1) began",
                      self.fails(history, "strong-snapshot-isolation", "cyclic-versions", [1, 3, 5]))
        self.passes(history, "strong-session-serializable")

    def test_search_finds_what_no_register_cycle_shows(self):
        """Both writers set both keys, so no order leaves one value of each. Earlier keys are no longer in use."""
        earlier = "".join(txn(9, f"[:r {key} nil] [:w {key} 1]") for key in range(3000))
        writes = concurrent(["[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]"])
        hidden = event(5, "invoke", "txn", "[[:r :x nil] [:r :y nil]]") + writes
        self.passes(earlier + hidden + event(5, "ok", "txn", "[[:r :x 1] [:r :y 1]]"), "strict-serializable")
        self.fails(earlier + hidden + event(5, "ok", "txn", "[[:r :x 1] [:r :y 2]]"), "strict-serializable", "no order")

    def test_a_brief_search_never_passes_what_the_full_one_refutes(self):
        earlier = "".join(txn(99, f"[:r {key} nil] [:w {key} 1]") for key in range(2001))
        writes = concurrent(["[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]", *(f"[:w :k{i} 1]" for i in range(16))])
        history = (earlier + event(98, "invoke", "txn", "[[:r :x nil] [:r :y nil]]") + writes
                   + event(98, "ok", "txn", "[[:r :x 1] [:r :y 2]]"))
        self.assertRegex(run(history)[1], r"(?s)\? strict-serializable.*name it with -c")
        self.fails(history, "strict-serializable", "no order")

    def test_both_commands_take_the_same_names(self):
        page = (ROOT / "stages/manual/histories.md").read_text()
        tables = page[page.index("## Isolation models"):page.index("## Registers")]
        accepted, refused = (re.findall(r"`([^`]+)`", "".join(re.findall(r"^\|.*", part, re.M)))
                             for part in tables.split("| Refused |"))

        def maelstrom(models):
            """The missing program is noticed after the options."""
            return subprocess.run([DLAB, "maelstrom", "test", "-w", "txn-list-append", "--consistency-models", models],
                                  capture_output=True, text=True, timeout=60, check=False).stderr
        self.assertGreater(len(accepted), 40)
        self.assertIn("--bin", maelstrom(",".join(accepted)))
        for name in accepted:
            self.passes(txns("[:append :x 1]"), name)
        for name in refused + ["serialisable"]:
            reason = f"'{name}' cannot be checked" if name in refused else f"unknown consistency model '{name}'"
            status, out = run(txns("[:append :x 1]"), "-c", name)
            self.assertEqual(status, 2)
            self.assertIn(reason, " ".join(out.split()))
            self.assertIn(reason, " ".join(maelstrom(name).split()))


@unittest.skipIf(b"__asan_report_load" in DLAB.read_bytes(), "a sanitizer needs unlimited address space")
class Memory(unittest.TestCase):
    def check(self, write, *arguments, tail=""):
        with tempfile.NamedTemporaryFile("w") as history:
            write(history.name, *arguments)
            history.seek(0, os.SEEK_END)
            history.write(tail)
            history.flush()
            done = subprocess.run([DLAB, "check", history.name], capture_output=True, env={"LC_ALL": "C.UTF-8"},
                                  preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (ADDRESS_SPACE,) * 2),
                                  timeout=300, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def test_many_clients(self):
        self.assertEqual(self.check(txn_histories.write_transactions, 50_000, 500).count("✓"), 5)

    def test_many_clients_on_registers(self):
        out = self.check(txn_histories.write_transactions, 10_000, 500, True)
        self.assertEqual((out.count("✓"), out.count("? strict-serializable")), (4, 1))

    def test_long_list(self):
        self.assertEqual(self.check(txn_histories.write_list, 5_000, 5).count("✓"), 5)

    def test_long_list_with_a_stale_read(self):
        out = self.check(txn_histories.write_list, 1_000, 5, tail=read(0, "[]"))
        self.assertIn("✗ linearizable", out)
        self.assertRegex(out, r"lines 2001, 2002 +client 0 reads \[\]")


if __name__ == "__main__":
    main()
