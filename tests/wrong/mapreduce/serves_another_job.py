# test: slow-late  a worker answers a fetch without comparing the job ID
# next: exited with status 1
# rule: 17, 11
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main  # noqa: E402


class Wrong(MapReduce):
    def find(self, body):
        return super().find({**body, "job": self.mapped_job})


main(Wrong)
