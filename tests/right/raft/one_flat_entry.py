# part: log-agree
"""An append_entries has at most one entry, in the fields entry_term and command. A no-op is only a number."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import Raft, main


class Flat(Raft):
    def batch(self, index):
        return super().batch(index)[:1]

    def ask(self, peer, question, on_answer):
        for entry in question.pop("entries", []):
            question.update(entry_term=entry["term"], command=entry["command"])
        super().ask(peer, question, on_answer)

    def append_entries(self, msg):
        body = msg["body"]
        body["entries"] = [{"term": body["entry_term"], "command": body["command"]}] if "entry_term" in body else []
        super().append_entries(msg)


main(Flat)
