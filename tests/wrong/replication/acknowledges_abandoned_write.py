# test: failover-fence  a replaced leader acknowledges the writes that are still waiting
# next: which acknowledgements does the leader count
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
import replication  # noqa: E402


class Wrong(replication.Replica):
    def abandon_requests(self):
        writes = [request for request in self.waiting if request[1]["body"]["type"] == "write"]
        for _, msg, make_reply in writes:
            self.node.reply(msg, make_reply())
        self.waiting = [request for request in self.waiting if request not in writes]
        super().abandon_requests()


replication.main(Wrong)
