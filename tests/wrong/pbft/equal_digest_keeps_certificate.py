# test: storm  a certificate from a later view is not stored if it has the same digest
# next: from a later view replaces it
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
import pbft


class Wrong(pbft.Replica):
    def look(self, number):
        old = self.prepared.get(number)
        super().look(number)
        if old and number in self.prepared and self.prepared[number]["digest"] == old["digest"]:
            self.prepared[number] = old


pbft.main(Wrong)
