# test: many-jobs  a worker that has mapped a page once does not do it again, whatever is asked
# next: -
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def keep(self, job, page, shares):
        self.mapped_job = job
        self.mapped.setdefault(page, shares)


main(Wrong)
