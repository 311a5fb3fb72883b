# test: epoch-unclean  a follower joins the ISR at a high watermark below the start of the epoch
# next: how far must a follower have fetched
# source: https://github.com/apache/kafka/pull/5557  rule 12
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def has_caught_up(self, follower):
        return follower.end >= self.high_watermark


kafka.main(Wrong)
