#!/usr/bin/env python3
"""Serves each lab's reference solution, and runs the curl commands that dlab prints.

    served.py [-f FABRIC] [LAB...]
"""
import argparse
import re
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from harness import tally  # noqa: E402
from serving import Server, curl  # noqa: E402
from tiers import lab_ids  # noqa: E402


def the_printed_commands_work(lab, fabric, folder, env=None):
    with Server(folder, lab, "--fabric", fabric, env=env) as server:
        assert len(server.commands) == 2, server.output
        for command in server.commands:
            reply = curl(command)
            assert reply.status == 200, f"{command}\n{reply}"
        server.type()
        assert "Rule broken" not in server.output, server.output
        index = server.request("GET", "/").body if fabric == "sim" and not env else ""
        for command in re.findall(r"^  (curl .*)", index, re.M):
            reply = curl(command)  # a node may refuse it, since it may depend on another request, but dlab must not
            assert reply.status not in (403, 405) and "the field" not in reply.body, f"{command}\n{reply}"
        assert server.stop() == 0, server.output


def they_work_with_a_full_trace(lab, fabric, folder):
    the_printed_commands_work(lab, fabric, folder, {"DLAB_TRACE_LIMIT": "1"})


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("-f", "--fabric", default="sim")
    parser.add_argument("labs", nargs="*", default=lab_ids())
    options = parser.parse_args()
    for name in options.labs:
        if name == "sockets":
            tally.skip(name, "its nodes take no JSON requests")
            continue
        for check in the_printed_commands_work, they_work_with_a_full_trace:
            with tempfile.TemporaryDirectory() as scratch:
                tally.attempt(f"{name}: {check.__name__}", check, name, options.fabric, scratch)
    tally.finish()
