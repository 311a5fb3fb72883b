"""The node of puzzle-kafka-poll: a follower takes the leader's high watermark before it truncates its own log."""
from kafka import DrawnBroker, kafka


class CommitsBeforeTruncating(DrawnBroker):
    def begin_epoch(self):
        """A deposed leader gives up its producers' requests, so that only a poll shows the bug."""
        while self.leading and self.waiting:
            _, (request, _) = self.waiting.popitem()
            self.node.reply_error(request, 13, "the leader changed")
        super().begin_epoch()

    def on_fetch(self, msg):
        """A reply repeats the fields of its fetch, so this puts the leader's high watermark into `diverged`."""
        if self.has_diverged(msg["body"]):
            msg["body"]["high_watermark"] = self.high_watermark
        super().on_fetch(msg)

    def on_diverged(self, msg):
        # The leader has replied that the two logs differ.
        if self.accept(msg["body"]):
            self.commit(min(msg["body"]["high_watermark"], len(self.log)))
            self.truncate_to_match(msg)

    def truncate_to_match(self, msg: dict) -> None:
        super().on_diverged(msg)
        self.high_watermark = min(self.high_watermark, len(self.log))


kafka.main(CommitsBeforeTruncating)
