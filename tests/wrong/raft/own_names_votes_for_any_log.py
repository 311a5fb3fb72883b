# test: persist-one-by-one  a voter does not compare logs, and messages have other names
# next: how a voter compares
# rule: 12
import pathlib
import runpy

TESTS = pathlib.Path(__file__).resolve().parents[2]
runpy.run_path(str(TESTS / "right/raft/own_names.py"))
runpy.run_path(str(TESTS / "wrong/raft/votes_without_log_check.py"))
