# test: epoch-diverge  a diverged follower takes the leader's high watermark before it truncates
# next: keep entries from an old epoch
# source: https://github.com/apache/kafka/pull/13230  rule 24
# rule: 24 then 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.Broker):
    def on_fetch(self, msg):
        if self.has_diverged(msg["body"]):
            msg["body"]["high_watermark"] = self.high_watermark  # the reply repeats the fetch's fields
        super().on_fetch(msg)

    def on_diverged(self, msg):
        if self.accept(msg["body"]):
            self.commit(min(msg["body"]["high_watermark"], len(self.log)))
        super().on_diverged(msg)
        self.high_watermark = min(self.high_watermark, len(self.log))


kafka.main(Wrong)
