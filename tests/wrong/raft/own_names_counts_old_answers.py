# test: log-again  a leader counts replies from an earlier term, and messages have other names
# next: ignore replies to requests from earlier terms
# rule: 13
import pathlib
import runpy

TESTS = pathlib.Path(__file__).resolve().parents[2]
runpy.run_path(str(TESTS / "right/raft/own_names.py"))
runpy.run_path(str(TESTS / "wrong/raft/counts_old_append_answers.py"))
