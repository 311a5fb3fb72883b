# test: pruned  a front end stops retrying at its deadline, but does not tell its client
# next: what does the front end send to its client
# rule: 16
import pathlib
import runpy
import sys

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "core/sdk/python"))
import dlab  # noqa: E402

reply_error = dlab.Node.reply_error


def drop_timeouts(node, msg, code, text):
    if code != 0:
        reply_error(node, msg, code, text)


dlab.Node.reply_error = drop_timeouts
runpy.run_path(str(next((ROOT / "solutions/exactly-once/python").glob("*.py"))), run_name="__main__")
