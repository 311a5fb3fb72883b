# test: combine  a pair travels for each time that a word stands in the text
# next: combine the values before sending
# rule: 19
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce

mapreduce.FETCH_PAGES = 8   # more do not fit into a message


class Wrong(mapreduce.MapReduce):
    def combine(self, program, pairs):
        return pairs


mapreduce.main(Wrong)
