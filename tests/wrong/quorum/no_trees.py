# test: trees-heal  nobody compares anything while nobody asks
# next: this replica missed the write
# rule: 17
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def sync(self):
        pass


quorum.main(Wrong)
