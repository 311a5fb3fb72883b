# test: snapshot-commit  the coordinator commits at most 32 secondary keys
# next: commit all secondary keys
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def tell_shards(self, request, keys, **fields):
        super().tell_shards(request, keys[:32], **fields)


spanner.main(transaction=Wrong)
