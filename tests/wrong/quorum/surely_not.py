# test: cut-313  a put that too few have confirmed is said to be surely not done
# next: use error 13
# rule: 20
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def __init__(self, node):
        super().__init__(node)
        refuse = node.reply_error
        node.reply_error = lambda msg, code, text: refuse(msg, 11 if code == 13 else code, text)


quorum.main(Wrong)
