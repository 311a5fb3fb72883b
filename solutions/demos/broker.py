"""The node of the poison-message demo: draws each queue, and every delivery that needs an ack.
The file is not named after its lab, because queue.py would hide Python's own module."""
from drawing import Picture, after_each_event, announce_logs, item, latest, reference

broker = reference("queue", "broker")
COLUMNS, DELIVERIES = 3, 6


class Drawn(broker.Broker):
    def __init__(self, node):
        super().__init__(node)
        announce_logs(node, "requeued", "gave up")
        self.deliveries = []  # each has the message, its consumer, the attempt and the outcome
        self.dead = {}        # by the ID of a dead letter: how often its original was delivered
        picture = Picture(node, "levels:broker")
        after_each_event(node, lambda: picture.draw(self.items()))

    def lend(self, subscription, message, consumer):
        super().lend(subscription, message, consumer)
        self.deliveries.append(dict(message, limit=subscription.get("max_deliveries"), outcome="in flight"))

    def finish(self, message, outcome):
        for delivery in self.deliveries:
            if delivery["id"] == message["id"] and delivery["outcome"] == "in flight":
                delivery["outcome"] = outcome

    def remove(self, subscription, message, why):
        self.finish(message, why)
        super().remove(subscription, message, why)

    def release(self, subscription, message):
        self.finish(message, "no ack")
        last_id = self.last_id
        super().release(subscription, message)
        if self.last_id > last_id:
            self.dead[self.last_id] = message["deliveries"]

    def ready(self, row, message):
        keys = {}
        if message["id"] in self.dead:
            keys = dict(mark="focus", column=COLUMNS - 1, detail="poison message", colour="orange",
                        arrow=f"moved after {self.dead[message['id']]} failed deliveries")
        elif message["deliveries"]:
            keys = dict(mark="focus", detail="ready again")
        text = str(message["msg"])
        return item(text, f"{text} job", text, row=row, order=message["id"],
                    durable=self.subscriptions[row].get("durable"), **keys)

    def items(self):
        yield item("work", "work queue", empty=True, row="work", rank=0, size=COLUMNS)
        yield item("deliveries", "deliveries to workers", empty=True, row="deliveries", rank=1, size=COLUMNS)
        yield item("failed", "dead-letter queue", empty=True, row="failed", rank=2, size=COLUMNS)
        names = set()
        for name, subscription in self.subscriptions.items():
            for ready in (self.ready(name, message) for message in subscription["queue"] if "consumer" not in message):
                yield ready._replace(at=f"{name}/{ready.text['order']}") if ready.at in names else ready
                names.add(ready.at)
        for number, each in latest(self.deliveries, DELIVERIES, 1):
            yield item(f"delivery{number}", f"{each['consumer']}: {each['msg']} job", str(each["msg"]),
                       colour="green" if each["outcome"] == "acked" else None,
                       settled=each["outcome"] == "acked", row="deliveries", order=number,
                       detail=f"try {each['deliveries']}/{each['limit'] or 'any'}: {each['outcome']}",
                       mark={"no ack": "gone", "in flight": "focus"}.get(each["outcome"]))


broker.main(Drawn)
