# test: moving-keys  the old node answers for a key until the new one has confirmed it
# next: old message overwrite a newer value
# rule: 18
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def is_mine(self, key):
        return key in self.table or super().is_mine(key)


shard.main(Wrong)
