# test: handoff-alone  who has stood in keeps what it has got
# next: this replica missed the write
# rule: 13 then 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def give_back(self):
        pass


quorum.main(Wrong)
