#!/usr/bin/env python3
"""The table of limits in the manual agrees with the constants in the source."""
import re

from harness import ROOT, tally

UNITS = {"kB": 1 << 10, "": 1, "s": 1000, "MB": 1 << 20, "GB": 1 << 30}
# Each row's constants, in the order of its numbers. One whose name ends in _MB counts megabytes, and _S seconds.
ROWS = {
    "nodes in a cluster": ["NODES_MAX"],
    "memory per node": ["NODE_MEMORY_MB"],
    "processes per node": ["NODE_PROCESSES"],
    "threads per node or build, in the [sandbox](sandbox.md#limits)": ["NODE_THREADS"],
    "files per node": ["NODE_DISK_MB"],
    "one message line": ["LINE_MAX_BYTES"],
    "JSON nesting in a message": ["JSON_DEPTH_MAX"],
    "a node name, message type or timer name": ["NAME_MAX_BYTES"],
    "malformed lines per node": ["BAD_LINES_MAX"],
    "one log line": ["LOG_LINE_MAX"],
    "log per node": ["LOG_LINES_MAX", "LOG_BYTES_MAX", "LOG_KEPT_BYTES"],
    "pending timers per node": ["TIMERS_MAX"],
    "a timer's delay": ["TIMER_MS_MAX"],
    "messages from a node to nodes and services": ["SENDS_A_SECOND", "LINES_PER_STEP"],
    "messages between nodes in a workload": ["STORM"],
    "output in reply to one input, on `sim`": ["LINES_PER_STEP", "BYTES_PER_STEP"],
    "extra time for a start, or a handler on `sim`, on a busy machine": ["SLOW_START_EXTRA_S"],
    "real time for one run": ["LAB_LIMIT_MS"],
    "events in a run": ["EVENTS_LIMIT"],
    "memory for a run's trace": ["MEMORY_LIMIT_MB"],
    "a request in `dlab run` or a scenario": ["RUN_REQUEST_BYTES"],
    "pending requests in `dlab run` or a scenario": ["LIVE_PENDING_MAX"],
    "clients of `load N`": ["LOAD_CLIENTS_MAX"],
    "messages in a slow node's queue": ["QUEUED_MESSAGES_MAX"],
    "a scenario file": ["SCENARIO_FILE_MAX"],
    "a caption, note or question": ["SCENARIO_TEXT_MAX"],
    "a roster file": ["ROSTER_BYTES"],
}


def documented_limits():
    table = re.search(r"\| Resource \| Limit \|\n.*\n((?:\|.*\n)+)", (ROOT / "stages/manual/limits.md").read_text())[1]
    return {resource: [int(number.replace(",", "")) * UNITS[unit]
                       for number, unit in re.findall(r"(\d[\d,]*) ?(kB|MB|GB|s\b|)", limit)]
            for resource, limit in re.findall(r"\| (.*) \| (.*) \|", table)}


def constant(source, name):
    """The value of an enumerator such as `NAME = 16 << 20`, or None. Headers come first in `source`."""
    found = re.search(rf"\b{name} = (\d+)(?: << (\d+))?", source)
    unit = {"MB": "MB", "S": "s"}.get(name.split("_")[-1], "")
    return found and (int(found[1]) << int(found[2] or 0)) * UNITS[unit]


def main():
    paths = [*sorted((ROOT / "core").rglob("*.h")), *sorted((ROOT / "core").rglob("*.c"))]
    definitions = "\n".join(re.findall(r"[A-Z_]+ = \d[\d <]*", "".join(path.read_text() for path in paths)))
    documented = documented_limits()
    resources = sorted(ROWS.keys() | documented.keys())
    for resource in resources:
        enforced = [constant(definitions, name) for name in ROWS.get(resource, ())]
        tally.check(resource, documented.get(resource) == enforced,
                    f"the manual has {documented.get(resource)}, and the source {enforced}")
    tally.finish()


if __name__ == "__main__":
    main()
