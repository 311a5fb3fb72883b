# test: phases-order  two clients that want the same with the same msg_id have one digest
# next: include the client ID
# rule: 2 then 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, digest_of, main


class Wrong(Replica):
    def request(self, msg):
        digest = digest_of("%s %s %s" % (msg["body"]["msg_id"], msg["body"]["type"], msg["body"].get("amount")))
        self.requests[digest] = msg
        self.waiting[digest] = self.node.now()
        self.order()


main(Wrong)
