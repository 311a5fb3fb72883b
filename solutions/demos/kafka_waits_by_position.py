"""The node of puzzle-kafka-offsets: an offset commit waits for a position in the log, whatever entry ends up there."""
from kafka import DrawnBroker, kafka


class WaitsByPosition(DrawnBroker):
    def __init__(self, node, state):
        super().__init__(node, state)
        self.offset_commits: list[tuple[int, dict]] = []  # the position of each one's entry, and its request

    def append(self, request_id, request):
        if request["type"] == "commit_offsets" and request_id in self.waiting and request_id not in self.log.ids:
            self.offset_commits.append((len(self.log), self.waiting.pop(request_id)[0]))
        super().append(request_id, request)

    def commit(self, end):
        super().commit(end)
        self.acknowledge_offset_commits()

    def acknowledge_offset_commits(self) -> None:
        # Runs whenever the high watermark rises, in any role.
        for position, request in list(self.offset_commits):
            if position < self.high_watermark:
                self.offset_commits.remove((position, request))
                self.node.reply(request, {"type": "commit_offsets_ok"})


kafka.main(WaitsByPosition)
