# test: snapshot-lists  a conflict is reported like a requested abort
# next: Which code do you send after a conflict
# rule: 12, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
import txn


txn.CONFLICT = txn.ABORT
txn.main()
