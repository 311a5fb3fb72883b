# test: channel-busy  a channel state holds at most 256 deposits
# next: however many arrive
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/snapshot/python"))
import snapshot


class Wrong(snapshot.Branch):
    def save(self, id, part):
        super().save(id, dict(part, channels={peer: amounts[:256] for peer, amounts in part["channels"].items()}))


Wrong().node.run()
