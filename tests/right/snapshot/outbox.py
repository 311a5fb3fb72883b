"""Deposits and markers wait in one FIFO outbox for up to 50 ms."""
import pathlib
import sys
ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "solutions/snapshot/python"), str(ROOT / "tests/nodes")]
from snapshot import Branch, dlab
from outbox import defer_messages

defer_messages(dlab.Node, 50)
Branch().node.run()
