# test: crash-map  a reducer waits longer for a dead worker than n1 waits for the reducer
# next: shorter than the coordinator's task timeout
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def reduce(self, msg):
        super().reduce(dict(msg, body=dict(msg["body"], limit=8 * msg["body"]["limit"])))


main(Wrong)
