#!/usr/bin/env python3
"""A message in a form that the protocol forbids gets a verdict that names the form."""
import json
import pathlib
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import dlab, run_functions

# An echo node. It applies an expression to `line`, which is its reply of one type as bytes.
NODE = """
import json, sys
for text in sys.stdin:
    request = json.loads(text)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo"), "x": 7}
    message = {"src": request["dest"], "dest": request["src"], "body": reply}
    line, id = json.dumps(message).encode(), body["msg_id"]
    if body["type"] == sys.argv[1]:
        line = eval(sys.argv[2])
    sys.stdout.buffer.write(line + b'\\n{"dest":"dlab","body":{"type":"done"}}\\n')
    sys.stdout.flush()
"""


def private_field(value):
    return f"""line.replace(b'"x": 7', b'"x": ' + {value!r})"""


# How the line is made, and words of the verdict's hint.
FORMS = {
    "NUL": (private_field(rb'"a\u0000"'), r"\u0000"),
    "surrogate": (private_field(rb'"\ud83d"'), "surrogate"),
    "escape": (private_field(rb'"\x41"'), "escape"),
    "NaN": (private_field(b"NaN"), "NaN"),
    "Infinity": (private_field(b"-Infinity"), "Infinity"),
    "Latin-1": (private_field(b'"gr\xfc\xdf"'), "UTF-8"),
    "tab": (private_field(b'"a\tb"'), "control character"),
    "comma": (private_field(b"7,"), "comma"),
    "BOM": (r"b'\xef\xbb\xbf' + line", "byte order mark"),
    "UTF-16": ("line.decode().encode('utf-16')", "UTF-16"),
    "indented": ("json.dumps(message, indent=2).encode()", "pretty-print"),
    "repr": ("repr(message).encode()", "double quotes"),
    "twice-encoded": ("json.dumps(line.decode()).encode()", "serialize"),
    "body-as-string": ("json.dumps({**message, 'body': json.dumps(reply)}).encode()", "JSON object"),
    "capitals": ("json.dumps({key.title(): value for key, value in message.items()}).encode()", "lower case"),
    "id-as-string": ("""line.replace(b'to": %d' % id, b'to": "%d"' % id)""", "in_reply_to must be a number"),
}


def check_form(name, request):
    expression, words = FORMS[name]
    pathlib.Path("node.py").write_text(NODE)
    output = dlab("test", "echo", "-t", "one", "--seed", "1", "--json", "report.json", "--", "python3", "node.py",
                  request, expression, status=1, env={"DLAB_RERUN": "0"})
    run = json.loads(pathlib.Path("report.json").read_text())["tests"][0]["runs"][0]
    if (name, request) == ("id-as-string", "init"):
        assert 'in_reply_to "1": it must be' in run["seen"], output
    else:
        assert words in run["hint"], f"{words!r} is not in the hint: {run['hint']}"


run_functions((check_form, name, request) for name in FORMS for request in ("init", "echo"))
