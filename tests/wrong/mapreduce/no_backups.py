# test: slow-disk  no backup tasks: a slow worker's page is given away after a second, as if that worker were dead
# next: start a backup task earlier
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def is_late(self, task, began):
        return False


main(Wrong)
