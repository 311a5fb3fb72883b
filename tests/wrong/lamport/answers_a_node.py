# test: use-two  the client's message is overwritten by the next one: lock_ok goes to whoever sent that
# next: overwrite the saved client request
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def hear(self, msg):
        if self.client:
            self.client = dict(self.client, src=msg["src"])
        super().hear(msg)


lamport.main(Wrong)
