# test: repair-delete  read repair skips a replica that only has a deleted value
# next: read repair
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main  # noqa: E402


class Wrong(Quorum):
    def repair(self, key, states):
        if any(not state["values"] for state in states.values()) and all(state["seen"] for state in states.values()):
            return
        super().repair(key, states)


main(Wrong)
