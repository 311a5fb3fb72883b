# test: moving-keys  while keys move, clients are refused
# next: keys are moving: come back later
# rule: 18
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def pass_on(self, msg, act):
        if self.sending or self.missing:
            self.node.reply_error(msg, 11, "keys are moving: come back later")
        else:
            super().pass_on(msg, act)


shard.main(Wrong)
