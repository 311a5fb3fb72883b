# test: view-invented  prepared certificates from view 0 are not verified
# next: using only verified certificates
# source: https://github.com/sigp/anchor/pull/528  rule 25
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
import pbft


class Wrong(pbft.Replica):
    def is_proven(self, type, proof):
        return (type == "prepare" and proof["view"] == 0) or super().is_proven(type, proof)


pbft.main(Wrong)
