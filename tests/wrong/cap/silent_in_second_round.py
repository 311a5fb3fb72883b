# test: quorum-partition  a write whose second exchange fails gets no reply
# next: what does this node tell the client
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap


class Wrong(cap.Cap):
    def give_up(self, msg):
        pass


cap.main(Wrong)
