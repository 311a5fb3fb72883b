# test: one-index  the index lists page numbers as strings
# next: contains "0", which is not an integer
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


def map_index(page, text):
    return mapreduce.map_index(str(page), text)


mapreduce.PROGRAMS["index"] = (map_index, mapreduce.reduce_index)
mapreduce.main()
