# test: one-count  the words of one reduce partition are added twice
# next: exactly twice their count
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


def map_count(page, text):
    pairs = mapreduce.map_count(page, text)
    return pairs + [pair for pair in pairs if sum(pair[0].encode()) % 3 == 0]


mapreduce.PROGRAMS["count"] = (map_count, sum)
mapreduce.main()
