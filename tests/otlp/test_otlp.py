#!/usr/bin/env python3
"""`dlab export --as otlp` writes what the OpenTelemetry project's schema accepts, and its spans match the run."""
import base64
import collections
import importlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, dlab, main

SCHEMA = ROOT / "build/otlp-schema"  # from tests/tools/install.sh
DEBIAN_PYTHON = "/usr/bin/python3"
ID_DIGITS = {"traceId": 32, "spanId": 16, "parentSpanId": 16}
INTERNAL, SERVER, CLIENT, PRODUCER, CONSUMER = range(1, 6)
try:
    from google.protobuf import json_format
except ImportError:
    json_format = None


def record(lab, test, node=None):
    node = node or f"solutions/{lab}/python/{lab}.py"
    dlab("test", lab, "-t", test, "--", sys.executable, ROOT / node, cwd=WORK, status=(0, 1),
         env={"DLAB_NO_SHRINK": "1"})
    return WORK / f".dlab/runs/{lab}.{test}.sim.1.db"


def export(run, *options):
    return json.loads(dlab("export", run, "--as", "otlp", *options, cwd=WORK, stderr=None))


def setUpModule():
    global WORK, RUNS, EXPORTS, scratch
    scratch = tempfile.TemporaryDirectory()
    WORK = Path(scratch.name)
    RUNS = {"loss": record("tracing", "retry-lost"), "byzantine": record("generals", "majority-liar"),
            "heartbeats": record("raft", "elect-one"), "hostile": WORK / "hostile.db",
            "failed": record("tracing", "sample-inherit", "tests/wrong/tracing/samples_per_hop.py")}
    subprocess.run([sys.executable, ROOT / "tests/cli/evil_run.py", RUNS["loss"], RUNS["hostile"]], check=True)
    EXPORTS = {name: export(run) for name, run in RUNS.items()}


def tearDownModule():
    scratch.cleanup()


def attributes(item):
    return {pair["key"]: next(iter(pair["value"].values())) for pair in item["attributes"]}


def spans_of(request):
    return [dict(span, service=attributes(resource["resource"])["service.name"], **attributes(span))
            for resource in request["resourceSpans"] for scope in resource["scopeSpans"] for span in scope["spans"]]


def events_of(run):
    return [json.loads(line) for line in dlab("export", run, "--as", "json", cwd=WORK, stderr=None).split("\n")[1:-1]]


def with_base64_ids(value):
    """OTLP/JSON has hexadecimal IDs, where the JSON mapping of protobuf has base64."""
    if isinstance(value, list):
        return [with_base64_ids(item) for item in value]
    if not isinstance(value, dict):
        return value
    return {key: base64.b64encode(bytes.fromhex(item)).decode() if key in ID_DIGITS else with_base64_ids(item)
            for key, item in value.items()}


class Schema(unittest.TestCase):
    def request_type(self):
        if not json_format or not shutil.which("protoc") or not SCHEMA.is_dir():
            self.skipTest("no OTLP schema, protoc or python3-protobuf; run `make deps-all` (needs npm)")
        files = [path.relative_to(SCHEMA) for path in SCHEMA.rglob("*.proto")]
        subprocess.run(["protoc", f"--python_out={WORK}", *files], cwd=SCHEMA, check=True)
        sys.path.insert(0, str(WORK))
        importlib.invalidate_caches()
        service = importlib.import_module("opentelemetry.proto.collector.trace.v1.trace_service_pb2")
        return service.ExportTraceServiceRequest

    def test_exports_parse_without_loss(self):
        request_type = self.request_type()
        for name, request in EXPORTS.items():
            with self.subTest(name):
                given = with_base64_ids(request)
                parsed = json_format.ParseDict(given, request_type())
                self.assertEqual(json_format.MessageToDict(parsed, use_integers_for_enums=True), given)
        with self.assertRaises(json_format.ParseError):
            json_format.ParseDict({"resourceSpans": [{"scopeSpans": [{"spans": [{"parent": "x"}]}]}]}, request_type())


class Spans(unittest.TestCase):
    def test_ids_form_trees(self):
        for name, request in EXPORTS.items():
            with self.subTest(name):
                spans = spans_of(request)
                by_id = {span["spanId"]: span for span in spans}
                self.assertEqual(len(by_id), len(spans))
                roots = collections.Counter(span["traceId"] for span in spans if "parentSpanId" not in span)
                for span in spans:
                    self.check_span(span, by_id)
                    self.assertEqual(roots[span["traceId"]], 1)

    def check_span(self, span, by_id):
        for key in ID_DIGITS.keys() & span.keys():
            self.assertTrue(re.fullmatch(f"[0-9a-f]{{{ID_DIGITS[key]}}}", span[key]) and int(span[key], 16), span)
        self.assertTrue(0 < int(span["startTimeUnixNano"]) <= int(span["endTimeUnixNano"]), span)
        parent = by_id[span.get("parentSpanId", span["spanId"])]
        self.assertEqual(parent["traceId"], span["traceId"])
        self.assertLessEqual(int(parent["startTimeUnixNano"]), int(span["startTimeUnixNano"]))
        for link in span.get("links", []):
            self.assertEqual(by_id[link["spanId"]]["traceId"], link["traceId"])

    def test_requests_and_losses_match_the_events(self):
        events, spans = events_of(RUNS["loss"]), spans_of(EXPORTS["loss"])
        work = [span for span in spans if span["name"] == "work"]
        kinds = collections.Counter(event["kind"] for event in events if event.get("type") == "work")
        self.assertGreater(kinds["drop"], 0)
        self.assertEqual(sum(span.get("status", {}).get("message") == "lost" for span in work), kinds["drop"])
        for kind in (CLIENT, SERVER):
            self.assertEqual(sum(span["kind"] == kind for span in work), kinds["call"] + kinds["recv"])
        call = next(event for event in events if event["kind"] == "call" and event["type"] == "work")
        reply = next(event for event in events[call["seq"]:]
                     if event["kind"] == "reply" and event["dst"] == call["src"])
        span = next(span for span in work if span["dlab.seq"] == str(call["seq"]) and span["kind"] == CLIENT)
        self.assertEqual(int(span["endTimeUnixNano"]) - int(span["startTimeUnixNano"]), reply["t_ns"] - call["t_ns"])
        self.assertEqual(json.loads(span["dlab.body"]), call["body"])

    def test_traces_agree_with_the_context_that_the_nodes_propagate(self):
        calls = [span for span in spans_of(EXPORTS["failed"]) if span["name"] == "work" and span["kind"] == CLIENT]
        pairs = {(span["traceId"], re.search("00-([0-9a-f]{32})", span["dlab.body"])[1]) for span in calls}
        self.assertEqual([len(pairs), len({ours for ours, _ in pairs}), len({theirs for _, theirs in pairs})], [12] * 3)

    def test_a_periodic_timer_starts_a_linked_trace(self):
        timers = [span for span in spans_of(EXPORTS["heartbeats"]) if span["name"].startswith("timer ")]
        self.assertTrue(timers)
        self.assertTrue(all("links" in span and "parentSpanId" not in span for span in timers))

    def test_one_way_and_altered_messages(self):
        orders = [span for span in spans_of(EXPORTS["byzantine"]) if span["name"] == "order"]
        self.assertEqual({span["kind"] for span in orders}, {PRODUCER, CONSUMER})
        self.assertEqual({span["service"] for span in orders if span.get("dlab.byzantine")}, {"n3"})

    def test_the_run_has_the_faults_and_the_verdict(self):
        self.assertIn("fault", [event["name"] for event in spans_of(EXPORTS["loss"])[0]["events"]])
        self.assertIn("Consistent sampling", spans_of(EXPORTS["failed"])[0]["dlab.rule"])

    def test_a_selection_keeps_the_ids(self):
        whole = {span["spanId"]: span["name"] for span in spans_of(EXPORTS["loss"])}
        some = spans_of(export(RUNS["loss"], "--type", "work"))
        self.assertEqual({span["name"] for span in some}, {"run", "work"})
        self.assertTrue(all(whole[span["spanId"]] == span["name"] for span in some))
        self.assertEqual(len(spans_of(export(RUNS["loss"], "--most", "2"))), 1 + 3)  # a start, and both ends of init
        self.assertEqual([span["name"] for span in spans_of(export(RUNS["loss"], "--from", "1000"))], ["run"])


if __name__ == "__main__":
    if not json_format and os.path.exists(DEBIAN_PYTHON) and sys.executable != DEBIAN_PYTHON:
        os.execv(DEBIAN_PYTHON, [DEBIAN_PYTHON, *sys.argv])
    main()
