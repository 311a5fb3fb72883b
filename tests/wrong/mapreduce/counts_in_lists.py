# test: one-page  reduce returns the list of a word's counts instead of their sum
# next: "] is not an integer
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


mapreduce.PROGRAMS["count"] = (mapreduce.map_count, list)
mapreduce.main()
