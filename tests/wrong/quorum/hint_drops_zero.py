# test: handoff-down  a fallback node takes the value 0 for a delete
# next: What did it do with it
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum  # noqa: E402


class Wrong(quorum.Quorum):
    def on_hint(self, msg):
        state = msg["body"]["state"]
        state["values"] = {dot: value for dot, value in state["values"].items() if value}
        super().on_hint(msg)


quorum.main(Wrong)
