# test: siblings-two  a put takes the place of all that the node has, not of what the client has seen
# next: can it detect concurrent writes
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def write(self, key, context, values):
        super().write(key, quorum.merge_seen(context, self.states.get(key, quorum.empty())["seen"]), values)


quorum.main(Wrong)
