# test: one-page  a word counts once, however often it stands on the page
# next: occurs twice on the same page
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def split(self, program, pairs, shares):
        return super().split(program, dict(pairs).items(), shares)


main(Wrong)
