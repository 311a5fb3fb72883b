# test: local-garbage  any number is accepted as a key or a value
# next: check each operation's length
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
import txn


def is_operation(op, is_valid=txn.is_operation):
    return type(op) is list and is_valid([int(item) if type(item) is float else item for item in op])


txn.is_operation = is_operation
txn.main()
