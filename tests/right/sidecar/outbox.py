"""Messages to other nodes wait in an outbox for up to 2 ms."""
import pathlib
import sys
ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "solutions/sidecar/python"), str(ROOT / "tests/nodes")]
from sidecar import dlab, main
from outbox import defer_messages

defer_messages(dlab.Node, 2)
main()
