# test: hash-join  a node notes whom to ask for a key, and never looks again
# next: compute the same owner
# rule: 1 then 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard

shard.AGAIN_MS = 100  # who waits for ever need not ask so often


class Wrong(shard.Shard):
    def pass_on(self, msg, act):
        known = self.__dict__.setdefault("known", {})
        key = msg["body"]["key"]
        known.setdefault(key, self.home(self.map["now"], key))
        now, self.home = self.home, lambda layout, key: known[key]
        super().pass_on(msg, act)
        self.home = now


shard.main(Wrong)
