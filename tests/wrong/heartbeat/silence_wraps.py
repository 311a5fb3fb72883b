# test: fixed-return  the silence is kept in 16 bits
# next: however long its silence is
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Peer):
    def silence(self, now):
        return (super().silence(now) + 32768) % 65536 - 32768


heartbeat.Detector(Wrong).node.run()
