# test: bully-elect  coordinator is ignored if its sender is the leader already
# next: reset or cancel it
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
import election


class Wrong(election.Bully):
    def follow(self, leader):
        if leader != self.leader:
            super().follow(leader)


election.main(bully=Wrong)
