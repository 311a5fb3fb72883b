# test: enough-two  a put adds its value, whatever the client has seen
# next: discard the versions that it covers
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def write(self, key, context, values):
        super().write(key, {}, values)


quorum.main(Wrong)
