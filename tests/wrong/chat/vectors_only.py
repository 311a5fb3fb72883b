# test: total-busy  no text comes before its causes; for all others each node has an order of its own
# next: while an earlier one could still arrive
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from vectors import Vectors, chat


class Wrong(Vectors):
    pass


chat.main(Wrong)
