# test: truetime-garbage  a prewrite whose value is null passes validation
# next: does your prewrite handler check each field
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner

reject_malformed = spanner.reject_malformed


def reject_unless_null(node, msg, fields):
    return msg["body"].get("value", []) is not None and reject_malformed(node, msg, fields)


spanner.reject_malformed = reject_unless_null
spanner.main()
