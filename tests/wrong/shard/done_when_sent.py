# test: hash-join  a node says that all has moved when its keys are sent, not when they have arrived
# next: stored it or never deleted it
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def tell_maker(self):
        sending, self.sending = self.sending, 0
        super().tell_maker()
        self.sending = sending


shard.main(Wrong)
