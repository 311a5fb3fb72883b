# test: storm  a note removes the request of its sender
# next: Only a release may remove a request
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_note(self, msg):
        self.on_release(msg)


lamport.main(Wrong)
