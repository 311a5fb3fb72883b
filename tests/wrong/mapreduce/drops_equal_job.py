# test: many-jobs  a job that equals a waiting one counts as a retry
# next: even equal ones
# rule: 11, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def ask(self, msg):
        wanted = msg["body"]["type"], msg["body"]["pages"]
        if wanted not in [(job.request["body"]["type"], job.request["body"]["pages"]) for job in self.jobs]:
            super().ask(msg)


mapreduce.main(Wrong)
