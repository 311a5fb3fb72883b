# test: repair-read  who reads tells nobody what he has found
# next: this replica missed the write
# rule: 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def repair(self, key, states):
        pass


quorum.main(Wrong)
