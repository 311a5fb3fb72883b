# test: many-jobs  pages are sorted as texts: 10 comes before 2
# next: Sort them as numbers
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def end_job(self):
        if self.jobs[0].program == "index":
            for words in self.jobs[0].words.values():
                for pages in words.values():
                    pages.sort(key=str)
        super().end_job()


main(Wrong)
