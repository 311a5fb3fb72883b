# test: one-count  maps page 1 three times and keeps every result
# next: page 1 is counted 3 times
# rule: 2, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


def map_count(page, text):
    return mapreduce.map_count(page, text) * (3 if page == 1 else 1)


mapreduce.PROGRAMS["count"] = (map_count, sum)
mapreduce.main()
