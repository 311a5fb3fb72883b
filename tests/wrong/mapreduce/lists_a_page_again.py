# test: one-index  a word that stands on a page three times is listed three times
# next: may have been counted twice
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce

mapreduce.PROGRAMS["index"] = (lambda page, text: [[word, [page]] for word in text.split()],
                               lambda values: sorted(page for pages in values for page in pages))
mapreduce.main()
