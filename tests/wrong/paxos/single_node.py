# test: decree-one  the first value wins without any messages
# next: no accept message contained that value
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def start(self, first_slot):
        self.chosen = self.clients[0]["body"]["value"]
        self.reply_to_clients()


paxos.main(decree=Wrong)
