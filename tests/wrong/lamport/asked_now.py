# test: use-two  answers with the stamp of now, not with that of the request
# next: must be the timestamp that your node sent
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def look(self):
        if self.client and self.is_first() and self.all_are_later():
            client, self.client = self.client, None
            self.node.reply(client, {"type": "lock_ok", "asked": self.time})


lamport.main(Wrong)
