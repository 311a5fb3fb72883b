# part: pruned  reports the table's size and the counter in two messages
import pathlib
import runpy
import sys
ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "core/sdk/python"))
import dlab

report = dlab.Node.state


def report_each(node, fields):
    for name in sorted(fields):
        report(node, {name: fields[name]})


dlab.Node.state = report_each
runpy.run_path(str(next((ROOT / "solutions/exactly-once/python").glob("*.py"))))
