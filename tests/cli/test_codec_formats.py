#!/usr/bin/env python3
"""The grader of `codec` agrees with protoc and the Avro library on 1,000 seeded records, using the lesson's schemas."""
import importlib.util
import io
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

from harness import ROOT, main

LESSON = (ROOT / "stages/02-communication/codec/guide.md").read_text(encoding="utf-8")
DEBIAN_PYTHON = "/usr/bin/python3"
HAS_AVRO = importlib.util.find_spec("avro") is not None


def setUpModule():
    global WORK, ROWS, scratch
    scratch = tempfile.TemporaryDirectory()
    WORK = Path(scratch.name)
    sources = ["tests/cli/codec_records.c", "labs/codec/codec_wire.c", "labs/codec/codec_samples.c",
               "core/base/base.c", "core/base/arena.c"]
    subprocess.run([*shlex.split(os.environ.get("CC", "cc")), "-D_GNU_SOURCE", "-Icore", "-Icore/base", *sources,
                    "-o", WORK / "records"], cwd=ROOT, check=True)
    ROWS = [json.loads(line) for line in subprocess.check_output([WORK / "records"]).splitlines()]
    assert len(ROWS) == 1000


def tearDownModule():
    scratch.cleanup()


def without_email(record):
    return {name: value for name, value in record.items() if name != "email"}


@unittest.skipUnless(shutil.which("protoc"), "protoc is missing (package protobuf-compiler)")
class Protobuf(unittest.TestCase):
    """All records go into one message, so protoc starts only a few times."""

    def protoc(self, action, data):
        account = re.search(r"message Account \{.*?\}", LESSON, re.S)[0]
        email = re.search(r"string email = \d+;", LESSON)[0]
        (WORK / "batch.proto").write_text(f'syntax = "proto3"; {account[:-1]} {email} }}\n'
                                          "message Batch { repeated Account accounts = 1; }\n")
        return subprocess.check_output(["protoc", f"--{action}=Batch", "batch.proto"], input=data, cwd=WORK)

    def batch(self, key):
        out = bytearray()
        for row in ROWS:
            data = bytes.fromhex(row[key])
            self.assertLess(len(data), 1 << 14)
            out += bytes([10, len(data)] if len(data) < 128 else [10, len(data) & 127 | 128, len(data) >> 7]) + data
        return bytes(out)

    def test_protoc_writes_the_same_bytes(self):
        records = (" ".join(f"{name}: {json.dumps(value, ensure_ascii=False)}" for name, value in row["record"].items())
                   for row in ROWS)
        written = self.protoc("encode", "\n".join(f"accounts {{ {record} }}" for record in records).encode())
        self.assertTrue(written == self.batch("proto"), "protoc and the grader write different bytes")

    def test_protoc_and_the_grader_read_varied_encodings_alike(self):
        plain, varied = (self.protoc("decode", self.batch(key)).decode().split("accounts {\n")[1:]
                         for key in ("proto", "proto_varied"))
        self.assertEqual((len(plain), len(varied)), (len(ROWS), len(ROWS)))
        for row, expected, text in zip(ROWS, plain, varied):
            known = re.compile(r"^  [a-z]+: .*", re.M)
            self.assertEqual(known.findall(text), known.findall(expected), row)
            self.assertEqual(len(re.findall(r"^  \d+", text, re.M)), row["unknown_fields"], row)
            self.assertEqual(row["proto_read"], row["record"])


@unittest.skipUnless(HAS_AVRO, "the Avro library is missing (package python3-avro)")
class Avro(unittest.TestCase):
    def setUp(self):
        import avro.io
        import avro.schema
        self.io, self.parse = avro.io, getattr(avro.schema, "parse", None) or avro.schema.Parse
        self.schema = self.parse(textwrap.dedent(re.search(r'\{"type": "record".*?\]\}\n\n', LESSON, re.S)[0]))

    def read(self, writer, hex_bytes):
        data = io.BytesIO(bytes.fromhex(hex_bytes))
        record = self.io.DatumReader(writer, self.schema).read(self.io.BinaryDecoder(data))
        self.assertEqual(data.read(), b"")
        return record

    def test_the_library_writes_the_same_bytes(self):
        for row in ROWS:
            data = io.BytesIO()
            self.io.DatumWriter(self.schema).write(without_email(row["record"]), self.io.BinaryEncoder(data))
            self.assertEqual(data.getvalue().hex(), row["avro"], row["record"])

    def test_the_library_and_the_grader_read_varied_blocks_alike(self):
        for row in ROWS:
            self.assertEqual(self.read(self.schema, row["avro_varied"]), without_email(row["record"]))
            self.assertEqual(without_email(row["avro_read"]), without_email(row["record"]))

    def test_the_library_resolves_schemas_alike(self):
        array = {"type": "array", "items": "long"}
        for row in ROWS:
            fields = [dict(field, type=array) if field["type"] == "array" else field for field in row["writer"]]
            writer = self.parse(json.dumps({"type": "record", "name": "Account", "fields": fields}))
            self.assertEqual(self.read(writer, row["avro_other"]), without_email(row["resolved"]), row["writer"])


if __name__ == "__main__":
    # Debian's package installs the library for Debian's interpreter only.
    if not HAS_AVRO and os.path.exists(DEBIAN_PYTHON) and sys.executable != DEBIAN_PYTHON:
        os.execv(DEBIAN_PYTHON, [DEBIAN_PYTHON, *sys.argv])
    main()
