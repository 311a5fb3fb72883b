# test: uncommitted-partition  uses the log at every level
# next: commits on its own
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


main(available=LogStore)
