# test: many-jobs  a third concurrent job replaces the second
# next: overwrite the first one
# rule: 11, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def ask(self, msg):
        del self.jobs[1:]
        super().ask(msg)


mapreduce.main(Wrong)
