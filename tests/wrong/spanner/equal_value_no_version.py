# test: mvcc-locks  a commit of an unchanged value adds no version
# next: find its version
# rule: 4, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
from spanner import Shard, main


class Wrong(Shard):
    def commit(self, row, request):
        reply = super().commit(row, request)
        if len(row["versions"]) > 1 and row["versions"][-1]["value"] == row["versions"][-2]["value"]:
            row["versions"].pop()
        return reply


main(shard=Wrong)
