# test: view-mute  it signs a new_view with the text None, where the guide says null
# next: the string that your replica signs
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def signature(self, name, type, view, number, digest):
        return super().signature(name, type, view, number, None if type == "new_view" else digest)


main(Wrong)
