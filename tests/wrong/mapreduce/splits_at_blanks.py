# test: one-count  a word may end with a line, too
# next: both spaces and newlines
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main, PROGRAMS

PROGRAMS["count"] = (lambda page, text: [[word, 1] for word in text.split(" ")], sum)
main()
