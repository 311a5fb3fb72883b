# test: log-again  a re-elected leader keeps match_index, and messages have other names
# next: reset match_index
# rule: 13
import pathlib
import runpy

TESTS = pathlib.Path(__file__).resolve().parents[2]
runpy.run_path(str(TESTS / "right/raft/own_names.py"))
runpy.run_path(str(TESTS / "wrong/raft/keeps_match_of_last_time.py"))
