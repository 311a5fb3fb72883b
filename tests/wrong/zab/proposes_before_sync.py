# test: sync-wait  the leader serves clients as soon as discovery is complete
# next: wait for a quorum of ack_leader
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Leader):
    def finish_discovery(self):
        super().finish_discovery()
        if self.is_discovered() and not self.is_established():
            self.establish()


zab.main(leader=Wrong)
