# test: one-garbage  pages is a number, surely
# next: n1 exited with status 1
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import Job, MapReduce, main


class Wrong(MapReduce):
    def ask(self, msg):
        self.number += 1
        self.jobs.append(Job(self.number, msg))
        self.give_work()


main(Wrong)
