"""The node of the watermarks demo: draws events, watermarks and windows on the axis of event time."""
from drawing import Picture, after_each_event, announce_logs, item, latest, reference

stream = reference("stream")
PICTURE = "axis:events, watermarks and windows"
SHOWN = 4  # events of each source, and windows of each stage


class DrawnSource(stream.Source):
    def __init__(self, node):
        super().__init__(node)
        announce_logs(node, "dropped the event", "closed window", "saved checkpoint")
        self.events = []
        self.picture = Picture(node, PICTURE)
        after_each_event(node, self.draw)

    def reset(self, state):
        super().reset(state)
        del self.events[self.offset:]

    def on_event(self, msg):
        super().on_event(msg)
        if self.offset > len(self.events):
            self.events.append(msg["body"])

    def draw(self):
        me = self.node.node_id
        if me == stream.OPERATOR:
            return
        row = {"row": f"source {me}", "rank": int(me[1:]), "tone": me}
        events = [item(f"{me}.{i}", f"value {event['value']}", from_=event["time"], **row)
                  for i, event in latest(self.events, SHOWN)]
        progress = item(me, f"watermark {self.watermark}", from_=0, to=self.watermark or None, **row)
        self.picture.draw([progress, *events])


class DrawnOperator(stream.Operator):
    def __init__(self, node):
        super().__init__(node)
        self.picture = Picture(node, PICTURE)
        after_each_event(node, self.draw)

    def windows(self):
        stages = [(self.open_rows(), "open"), (self.fired, "fired"), (self.output["rows"], "published"),
                  *((rows, "prepared") for _, rows in self.prepared)]
        for rows, stage in stages:
            for start, key, total in rows[-SHOWN:]:
                of_key = "" if key == 1 else f", key {key}"
                yield item(f"window{start}{of_key}", f"{stage}: sum {total}{of_key}", row="n1 windows", from_=start,
                           to=start + stream.WINDOW, mark="faint" if stage == "open" else "focus", tone=stream.OPERATOR,
                           detail=f"{start} to {start + stream.WINDOW}", durable=stage in ("prepared", "published"))

    def held_records(self):
        for source, messages in self.held.items():
            for i, record in enumerate(msg["body"] for msg in messages if msg["body"]["type"] == "record"):
                yield item(f"held{i}", f"value {record['value']} behind the barrier of {source}", row="n1 holds back",
                           rank=50, from_=record["time"], mark="focus", tone=source)

    def draw(self):
        if self.node.node_id != stream.OPERATOR:
            return
        inputs = ", ".join(map(str, self.watermarks.values()))
        self.picture.draw([
            item("windows", row="n1 windows", rank=99, empty=True, unit="event time", min=0, max=30, last=80),
            item("watermark", f"n1's watermark = min({inputs}) = {self.watermark()}", from_=self.watermark()),
            *self.windows(), *self.held_records()])


stream.main(DrawnSource, DrawnOperator)
