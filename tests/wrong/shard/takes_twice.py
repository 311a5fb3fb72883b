# test: moving-crash  a `take` that comes a second time puts old values over new ones
# next: a transfer that it has already applied
# rule: 19
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def take(self, msg):
        if msg["body"]["number"] == self.map["number"] and msg["src"] not in self.awaited:
            self.awaited.append(msg["src"])
        super().take(msg)


shard.main(Wrong)
