# test: suspect-pause  a suspicion lasts two periods
# next: Is the suspicion timeout long enough
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def patience(self):
        return 2


main(Wrong)
