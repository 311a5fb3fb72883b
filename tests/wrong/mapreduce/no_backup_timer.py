# test: slow-disk  n1 looks for slow tasks only when a message arrives
# next: should start a backup task
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def __init__(self, node):
        super().__init__(node)
        timer = node.timer
        node.timer = lambda name, *rest: None if name == "look for late tasks" else timer(name, *rest)


mapreduce.main(Wrong)
