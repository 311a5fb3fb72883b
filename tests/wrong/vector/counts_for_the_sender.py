# test: count-one  a receipt is counted in all entries that the message has, as one more event there
# next: entry n2 counts events on n2 only
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def receive(self, time):
        return super().receive({name: count + 1 for name, count in time.items()})


vector.main(Wrong)
