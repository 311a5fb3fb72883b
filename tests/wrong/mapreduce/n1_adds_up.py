# test: many-count  every worker sends n1 all that it has found, and n1 puts it together
# next: Do the workers run reduce
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import PROGRAMS, MapReduce, main


class Wrong(MapReduce):
    """Each page is a share of its own, and the one who has mapped it gives it to n1."""
    def shares(self):
        return self.jobs[0].pages

    def share_of(self, word, shares):
        return 0

    def split(self, program, pairs, shares):
        return [self.combine(program, pairs)]

    def find(self, body):
        body = dict(body, pages=[page for page in body["pages"] if page == body["share"]], share=0)
        return super().find(body)

    def end_job(self):
        job = self.jobs.pop(0)
        pairs = [pair for share in job.words.values() for pair in share.items()]
        self.node.reply(job.request, {"type": job.program + "_ok", "words": self.put_together(job.program, pairs)})


main(Wrong)
