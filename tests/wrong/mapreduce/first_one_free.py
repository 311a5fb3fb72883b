# test: many-count  the first worker is always free again when there is a page to give
# next: assign tasks to every idle worker
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def choose(self):
        return None if self.busy else super().choose()


main(Wrong)
