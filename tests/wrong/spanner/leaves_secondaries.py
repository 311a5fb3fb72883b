# test: snapshot-commit  only the primary is committed, and readers must resolve the other locks
# next: commit all secondary keys too
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def tell_shards(self, request, keys, **fields):
        if request != "commit":
            super().tell_shards(request, keys, **fields)


spanner.main(transaction=Wrong)
