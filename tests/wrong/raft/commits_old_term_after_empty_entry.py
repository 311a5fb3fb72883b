# test: persist-figure-8  begins its term with an entry of its own, and commits older ones by counting
# next: check an entry's term before committing
# source: https://github.com/nats-io/nats-server/pull/7955  rule 13
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def may_commit(self, index):
        return True


raft.main(Wrong)
