# test: siblings-two  a put replaces values only if its context covers the whole version vector
# next: discard the versions that it covers
# source: https://github.com/basho/riak_kv/pull/746  rule 3
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def write(self, key, context, values):
        seen = self.states.get(key, quorum.empty())["seen"]
        covers_all = all(context.get(name, 0) >= number for name, number in seen.items())
        super().write(key, context if covers_all else {}, values)


quorum.main(Wrong)
