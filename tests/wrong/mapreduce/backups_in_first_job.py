# test: slow-disk  the count of backup tasks is never reset
# next: left over from that job
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def is_late(self, task, began):
        return task[0] == 1 and super().is_late(task, began)


mapreduce.main(Wrong)
