# test: one-garbage  a job of zero pages gets error 12, and is queued anyway
# next: n1 sent reduce to n2
# rule: 6, 5 then 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import Job, MapReduce, main


class Wrong(MapReduce):
    def ask(self, msg):
        super().ask(msg)
        if msg["body"].get("pages") == 0:
            self.number += 1
            self.jobs.append(Job(self.number, msg))
            self.give_work()


main(Wrong)
