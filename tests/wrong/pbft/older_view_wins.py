# test: view-again  of two requests that were prepared for a number, that of the earlier view is carried over
# next: was the latest prepared request carried over
# rule: 26
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def carry_over(self, changes):
        super().carry_over([{**body, "prepared": [{**claim, "view": -claim["view"]} for claim in body["prepared"]]}
                            for body in changes])


main(Wrong)
