# test: crash-back  a worker gives the pairs that it has, also when it has forgotten some
# next: were they fetched before n1 replied
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def find(self, body):
        self.mapped_job = body["job"]
        return super().find(dict(body, pages=[page for page in body["pages"] if page in self.mapped]))


main(Wrong)
