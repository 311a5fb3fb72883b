# test: crash-gone  needs a later word of every node, also of one that is dead
# next: a node that may be down
# rule: 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from stamps import Stamps, chat


class Wrong(Stamps):
    pass


chat.main(Wrong)
