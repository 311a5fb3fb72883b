#!/usr/bin/env python3
"""Writes the messages of a lab into its guide, as the judge knows them (struct call).

They stand in tables that begin with the line

    | request | answer | what it is |

A guide may have one for each part: a row that is there stays where it is, and is written anew; a request that stands
in no table comes at the end of the last one. So a new guide needs that line alone.

usage: messages.py [LAB...]      (`make guides`: all labs; tests/labs/check-labs.py says when a table is not the judge's)
"""
import json
import os
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
DLAB = ROOT / os.environ.get("BUILD", "build") / "dlab"
HEAD = "| request | answer | what it is |"
TABLE = re.compile(re.escape(HEAD) + r"\n(?:\|.*\n)*")


def notation(message):
    """"read_ok {balances:[int]}" for people: `read_ok {balances: [int]}`; without keys the name is enough."""
    text = re.sub(r"\{(\[*\w+\]*)\}", r"{text: \1}", message)  # {T}: an object with members of that type
    text = text.replace("{text: any}", "{...}")
    text = re.sub(r":(?! )", ": ", text).replace(" {}", "")
    return "`" + re.sub(r" (?=\w+\??:)", ", ", text).replace("{, ", "{") + "`"


def row(call):
    errors = f". Error {call['errors']}" if call["errors"] else ""
    return f"| {notation(call['ask'])} | {notation(call['answer'])} | {call['says']}{errors} |\n"


def renewed(guide, calls):
    """The guide with its tables as they should be."""
    rows = {call["ask"].split(" ")[0]: row(call) for call in calls}
    tables = [re.findall(r"^\| `([^ `]+)", table, re.M) for table in TABLE.findall(guide)]
    if not tables:
        return guide
    tables[-1] += [name for name in rows if not any(name in table for table in tables)]
    texts = iter(HEAD + "\n|---|---|---|\n" + "".join(rows[n] for n in table if n in rows) for table in tables)
    return TABLE.sub(lambda _: next(texts), guide)


def main():
    labs = json.loads(subprocess.run([DLAB, "list", "--json"], capture_output=True, check=True).stdout)["labs"]
    for lab in labs:
        for path in ROOT.glob(f"stages/*/{lab['id']}/guide.md"):
            old = path.read_text()
            new = renewed(old, lab["calls"])
            if new != old and (not sys.argv[1:] or lab["id"] in sys.argv[1:]):
                path.write_text(new)
                print(f"  {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
