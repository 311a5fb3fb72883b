#!/usr/bin/env python3
"""`dlab check --json` and `--html`, and histories as people and their tools save them."""
import json
import pathlib
import re
import subprocess
import tempfile
import unittest

from harness import DLAB, main

LEVEL_KEYS = {"verdict", "level", "guarantee", "anomaly", "explanation", "detail", "witness", "cycle"}
TOP_KEYS = LEVEL_KEYS | {"format", "file", "model", "operations", "processes", "skipped_lines", "notes", "levels"}
EVENTS = [dict(zip(("process", "type", "f", "value"), event)) for event in (
    (0, "invoke", "write", 1), (0, "ok", "write", 1), (1, "invoke", "write", 2), (1, "ok", "write", 2),
    (2, "invoke", "read", None), (2, "ok", "read", 1))]
LINES = [json.dumps(event) + "\n" for event in EVENTS]


def event(process, kind, f, value):
    return f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n"


def op(process, f, value, result=None, outcome="ok"):
    return event(process, "invoke", f, value) + event(process, outcome, f, value if result is None else result)


def read(process, result, f="read"):
    return op(process, f, "nil", result)


def run(history, *options, path="-"):
    data = history if isinstance(history, bytes) else history.encode()
    done = subprocess.run([DLAB, "check", path, *options], input=data, capture_output=True, timeout=120, check=False)
    return done.returncode, done.stdout.decode(), " ".join(done.stderr.decode().split())


class Reports(unittest.TestCase):
    def report(self, history, *options):
        status, out, errors = run(history, "--json", *options)
        self.assertEqual(errors, "")
        report = json.loads(out)
        self.assertEqual(set(report), TOP_KEYS)
        self.assertEqual(status, int("-c" in options and report["verdict"] != "passed"))
        for level in report["levels"]:
            self.assertEqual(set(level), LEVEL_KEYS)
            self.assertEqual(level["anomaly"] is not None, level["verdict"] == "failed", level)
            self.assertEqual(level["explanation"] is None, level["verdict"] == "passed", level)
        self.assertIn({key: report[key] for key in LEVEL_KEYS}, report["levels"])
        return report

    def refused(self, history, says, *options, status=2, path="-"):
        found, out, errors = run(history, "--json", *options, path=path)
        self.assertEqual(found, status, out + errors)
        self.assertIn(says, errors)

    # --- JSON ---

    def test_witness(self):
        history = event(":nemesis", "info", "kill", "nil") + op(0, "write", "[:x 1]") + op(1, "write", "[:x 2]")
        report = self.report(history + op("c2", "read", "[:x nil] :index 70", "[:x 1] :index 71"))
        self.assertEqual([report[key] for key in ("format", "model", "level", "verdict", "anomaly", "cycle")],
                         [1, "kv", "linearizable", "failed", "stale-read", []])
        self.assertEqual([level["verdict"] for level in report["levels"]], ["failed"] + ["passed"] * 3 + ["unknown"])
        self.assertEqual(report["witness"][0]["invocation"], {"line": 2, "index": 1})
        self.assertEqual(report["witness"][2], {
            "process": "c2", "type": "ok", "f": "read", "key": "x", "input": None, "output": 1,
            "invocation": {"line": 6, "index": 70}, "completion": {"line": 7, "index": 71},
            "description": "c2 reads 1 from key x"})

    def test_pass_and_unknown(self):
        report = self.report(op(0, "write", 1) + op(0, "write", 2, outcome="fail") + event(1, "invoke", "write", 3))
        self.assertEqual((report["verdict"], report["witness"], report["operations"], report["processes"]),
                         ("passed", [], {"ok": 1, "fail": 1, "info": 1}, 2))
        report = self.report(op(0, "add", 1), "-m", "set", "-c", "eventual")
        self.assertEqual((report["verdict"], len(report["levels"])), ("unknown", 1))
        self.assertIn("no read completed", report["explanation"])

    def test_anomalies_of_every_model(self):
        send, set_adds = op(0, "send", '[[:send "k" 1]]', '[[:send "k" [0 1]]]'), op(0, "add", 1) + op(0, "add", 2)
        for model, level, anomaly, history in [
                ("register", "linearizable", "unwritten-value", read(0, 1)),
                ("register", "causal", "causal-cycle", read(0, 1) + op(0, "write", 1)),
                ("register", "eventual", "divergence", op(0, "write", 1) + op(0, "write", 2) + read(1, 2) + read(0, 1)),
                ("append", "linearizable", "no-valid-order", op(0, "append", '"a"') + read(1, '"b"', "get")),
                ("list", "linearizable", "no-valid-order", op(0, "append", 1) + read(1, "[]")),
                ("queue", "linearizable", "no-valid-order", op(0, "enqueue", 1) + read(1, 2, "dequeue")),
                ("lock", "sequential", "no-valid-order", op(0, "acquire", "nil") + op(1, "acquire", "nil")),
                ("mutex", "linearizable", "no-valid-order", op(0, "release", "nil")),
                ("counter", "eventual", "wrong-final-read", op(0, "add", 2) + op(1, "read", "nil :final? true", 0)),
                ("set", "eventual", "lost-element", set_adds + read(1, "[1]")),
                ("set", "eventual", "unexpected-element", set_adds + read(1, "[1 2 3]")),
                ("set", "linearizable", "incomparable-reads", set_adds + read(1, "[1]") + read(1, "[2]")),
                ("bank", "constant-total", "wrong-total", read(0, "[5 5]") + read(0, "[5 6]")),
                ("bank", "non-negative", "negative-balance", read(0, "[-1 5]")),
                ("kafka", "consistent", "phantom", send + op(1, "poll", "[[:poll]]", '[[:poll {"k" [[1 9]]}]]')),
                ("txn", "read-committed", "G1a",
                 op(0, "txn", "[[:w 0 1]]", outcome="fail") + op(1, "txn", "[[:r 0 1]]")),
                ("echo", "echoed", "wrong-echo", op(0, "echo", 1, "{:echo 1}") + op(0, "echo", 2, "{:echo 1}")),
                ("unique-ids", "unique", "duplicate-id", read(0, 7, "generate") + read(1, 7, "generate"))]:
            report = self.report(history, "-m", model, "-c", level)
            self.assertEqual((report["model"], report["anomaly"]), (model, anomaly), history)
            self.assertTrue(report["witness"], history)
            self.report(history, "-m", model)

    def test_a_rejected_update_that_took_effect_is_in_the_witness(self):
        def failed(f, value):
            return op(7, f, value, outcome="fail")
        others = "".join(failed("write", f"[:y {i}]") + failed("write", f"[:x {i}]") for i in range(5, 50))
        for options, history in [
                ("-c linearizable", failed("write", 4) + read(1, 4)),
                ("-c causal", failed("write", 4) + read(1, 4)),
                ("-c linearizable --initial 1", failed("cas", "[1 4]") + op(1, "cas", "[4 5]")),
                ("-c linearizable -m kv", failed("write", "[:x 4]") + others + read(1, "[:x 4]")),
                ("-c linearizable -m append", failed("append", '"a"') + read(1, '"a"', "get")),
                ("-c linearizable -m list", failed("append", 4) + read(1, "[4]")),
                ("-c linearizable -m queue", failed("enqueue", 4) + read(1, 4, "dequeue")),
                ("-c linearizable -m counter", failed("add", 4) + op(0, "add", 1) + read(1, 5)),
                ("-c eventual -m set", failed("add", 4) + failed("add", 5) + op(0, "add", 5) + read(1, "[5 4]"))]:
            report = self.report(history, *options.split())
            first = report["witness"][0]
            self.assertEqual((first["type"], first["invocation"]["line"]), ("fail", 1), options)
            self.assertNotIn("--initial", report["explanation"])
        for history in failed("write", 3) + read(1, 4), read(1, 4) + failed("write", 4), failed("cas", 4) + read(1, 4):
            self.assertEqual([cited["type"] for cited in self.report(history)["witness"]], ["ok"], history)

    def test_a_lost_or_vanished_update_is_named_by_its_line(self):
        for lines, history in [(["3", "5"], op(0, "add", 1) + op(0, "add", 2) + read(1, 1)),
                               (["1", "3", "5"], op(0, "add", 2, outcome="info") + read(1, 2) + read(2, 0))]:
            self.assertEqual(re.findall(r"\d+", self.report(history)["detail"][0]), lines)

    def test_a_witness_has_the_operation_that_explains_it(self):
        filler = "".join(op(5, "write", 9) + read(5, 9) for _ in range(40))
        for options, history, line in [
                ("-c linearizable -m counter", op(0, "add", 1) + op(0, "add", 2) + read(1, 1), 3),
                ("-c linearizable -m counter", op(0, "add", 2, outcome="info") + read(1, 2) + read(2, 0), 1),
                ("-c linearizable", op(0, "write", 2, outcome="info") + read(1, 2) + read(2, "nil") + filler, 1),
                ("-c linearizable", read(1, 4) + op(0, "write", 4), 3),
                ("-c linearizable -m kv", op(0, "write", "[:y 4]") + read(1, "[:x 4]"), 1),
                ("-c linearizable -m queue", op(0, "enqueue", 4) + read(1, 4, "dequeue") + read(2, 4, "dequeue"), 1),
                ("-c eventual", op(0, "write", 1) + op(0, "write", 2) + read(0, "nil") + read(2, "nil"), 3),
                ("-c eventual -m counter", op(0, "add", 1) + op(0, "add", 4) + op(1, "read", "nil :final? true", 1), 3),
                ("-c eventual -m set", op(0, "add", 4, outcome="info") + read(1, "[4]") + read(2, "[]"), 1),
                ("-c constant-total -m bank", read(0, "[5 5]") + op(1, "transfer", "{:from 0 :to 1 :amount 2}") +
                 op(1, "transfer", "{:from 0 :to 1 :amount 1}") + read(0, "[2 6]"), 3)]:
            report = self.report(history, *options.split())
            self.assertEqual(report["verdict"], "failed", history)
            self.assertIn(line, [cited["invocation"]["line"] for cited in report["witness"]], (options, report))

    def test_final_counter_reads_allow_unknown_adds(self):
        adds = op(0, "add", 2) + op(0, "add", 10, outcome="info")
        for last, verdict in ((2, "passed"), (12, "passed"), (7, "failed")):
            reads = "".join(op(i, "read", "nil :final? true", value) for i, value in ((1, 12), (2, last)))
            self.assertEqual(self.report(adds + reads, "-c", "eventual")["verdict"], verdict)

    def test_cycle(self):
        report = self.report(op(0, "txn", "[[:append :x 1]]") + op(1, "txn", "[[:r :x nil]]"))
        self.assertEqual(report["anomaly"], "G-single-realtime")
        processes = [operation["process"] for operation in report["witness"]]
        self.assertEqual({(processes[edge["from"]], processes[edge["to"]], edge["kind"]) for edge in report["cycle"]},
                         {(0, 1, "realtime"), (1, 0, "rw")})
        self.assertEqual([edge["explanation"] for edge in report["cycle"]], report["detail"])

    def test_values_are_whole_and_exact(self):
        value = f'{{1 #{{:a}}, "\\u001b\\"" [{2**70} 0.5 1e99 ##NaN true nil], :all {list(range(50))}}}'
        _, out, _ = run(read(0, value), "--json")
        self.assertNotIn("\x1b", out)
        self.assertEqual(json.loads(out)["witness"][0]["output"],
                         {"1": ["a"], '\x1b"': [2**70, 0.5, 1e99, "##NaN", True, None], "all": list(range(50))})

    # --- the page's file; tests/page/test_timeline.py looks at it ---

    def test_page_file(self):
        with tempfile.TemporaryDirectory() as folder:
            history, page = pathlib.Path(folder, "h.jsonl"), pathlib.Path(folder, "page.html")
            history.write_text("".join(LINES))
            status, out, _ = run("", "--html", page, "-c", "linearizable", path=history)
            self.assertEqual((status, "stale read" in out), (1, True))
            self.assertIn("stale-read", page.read_text())
            self.assertTrue(run("", "--html", "-", path=history)[1].startswith("<!DOCTYPE html>"))
            self.refused("", "would overwrite the history", "--html", history, path=history)
            self.refused("", "cannot write", "--html", page / "below", status=3, path=history)
            self.refused("", "cannot both", "--html", "-", path=history)
            self.refused("", "--json takes no file", "out.json", path=history)
            self.assertEqual(history.read_text(), "".join(LINES))

    # --- input ---

    def same_history(self, history, read_line, skipped=0):
        report = self.report(history)
        self.assertEqual((report["anomaly"], report["operations"]["ok"], report["skipped_lines"]),
                         ("stale-read", 3, skipped), history)
        self.assertEqual(report["witness"][2]["completion"]["line"], read_line, history)
        return report["notes"]

    def test_stray_lines(self):
        edn = (op(0, "write", 1) + op(1, "write", 2) + read(2, 1)).splitlines(True)
        log = [f"{e['process']} :{e['type']} :{e['f']} {e['value'] or 'nil'}\n" for e in EVENTS]
        for lines in (LINES, edn, log):
            text = "".join(lines)
            self.assertEqual(self.same_history(f"```json\n{text}```\n", 7, 2),
                             ["Skipped 2 lines that are not events. The first is line 1."])
            for stray in ("$ cat history", "[INFO] nodes {n1, n2} are up", 'say "hi', "exit status 1", "2026-01-02"):
                notes = self.same_history(f"{stray}\n{text}", 7, 1)
                self.assertEqual(notes, ["Skipped line 1, which is not an event."])
                self.same_history("".join(lines[:3] + [stray + "\r\n"] + lines[3:]), 7, 1)
            self.same_history(text + "\0" * 100, 6, 1)
            self.same_history("".join(f"12:00:01 [main] INFO : {line}" for line in lines), 6)
            self.same_history(text.encode("utf-16"), 6)
        self.same_history('{"test": "register", "nodes": 3}\n' + "".join(LINES), 7, 1)

    def test_damaged_events_are_not_skipped(self):
        for damaged in (LINES[3][1:], LINES[3][20:], LINES[3][:-8] + "\n", LINES[3].replace(', "value"', '}, "value"'),
                        str(EVENTS[3]) + "\n", json.dumps(LINES[3]) + "\n"):
            self.refused("".join(["title\n", *LINES[:3], damaged, *LINES[4:]]), "line 5")
        self.refused("".join(f"{event}\n" for event in EVENTS), "json.dumps")
        self.refused("\nprocess,type,f,value\n0,invoke,read,\n", "no events found: line 2: expected a JSON object")

    def test_an_event_in_another_form_is_not_skipped(self):
        for stale_read in (json.dumps({"event": EVENTS[5]}), "2 :ok :read 1", "INFO jepsen.util - 2 :ok :read 1",
                           json.dumps({"client": 2, "kind": "ok", "op": "read", "value": 1})):
            self.refused("".join(LINES[:5]) + stale_read + "\n", "line 6: expected an event")
        self.same_history('{"workload": {"type": "register"}}\n' + "".join(LINES), 7, 1)

    def test_a_tagged_event_among_json_events_is_no_comment(self):
        stale_read = f"#jepsen.history.Op{{:process {EVENTS[5]['process']}, :type :ok, :f :read, :value 1}}\n"
        self.same_history("".join(LINES[:5]) + "#a comment\n" + stale_read, 7)

    def test_wrapped_events(self):
        self.same_history('{"nodes": [{"id": 1}], "history": [\n' + ",".join(LINES) + '], "valid": false}', 7)
        self.same_history("{:name :a :history [" + op(0, "write", 1) + op(1, "write", 2) + read(2, 1) + "]}", 6)
        self.refused('{"history": [\n' + ",".join(LINES).replace("null", "None") + "]}", "line 6, in the map")

    def test_spelling_of_names(self):
        for spell in (str.capitalize, str.upper, lambda name: ":" + name):
            self.same_history("".join(json.dumps({spell(key): spell(value) if isinstance(value, str) else value
                                                  for key, value in event.items()}) + "\n" for event in EVENTS), 6)

    def test_notes_on_likely_mistakes(self):
        for times in ((1, 2, 3, 6, 4, 5), (0.1, 0.2, 0.3, 0.6, 0.4, 0.5)):
            history = "".join(json.dumps({**event, "time": time}) + "\n" for event, time in zip(EVENTS, times))
            self.assertIn("backwards on line 5", self.same_history(history, 6)[0])
        renamed = "".join(LINES[:5]) + LINES[5].replace("value", "result")
        self.assertIn("No read completes with", self.report(renamed)["notes"][0])


if __name__ == "__main__":
    main()
