# test: snapshot-registers  lost update: commits locally at every level
# next: lost update
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


main(coordinated=AvailableStore)
