# part: checkpoint
"""The solution after part 2: it never requests a view change."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
import pbft


class Right(pbft.Replica):
    def be_patient(self):
        pass


pbft.main(Right)
