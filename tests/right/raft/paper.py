"""Figure 2 and no more: no pre-vote, no lease, no entry without a command; a leader that hears nobody stays one."""
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/demos"))
from raft_paper import Paper, raft  # noqa: E402

if __name__ == "__main__":
    raft.main(Paper)
