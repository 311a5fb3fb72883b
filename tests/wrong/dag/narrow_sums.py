# test: shuffle-join  values are truncated to 32 bits
# next: more than 32 bits
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


transform = dag.transform
dag.transform = lambda *args: [[key, value % 2**32] for key, value in transform(*args)]
dag.main()
