"""Another design. Each node saves the list of its inputs, and replays it after a restart. n1 keeps no outbox: a trip's
open request follows from its replies, and has its own timer, which backs off. It gives up a saga after 2 s, and any
undecided trip after a restart. It tries the services from last to first, and cancels only where it has tried."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "core/sdk/python"))
import dlab

PARTS = {"n2": "flight", "n3": "hotel", "n4": "car"}
node = dlab.Node()


def is_valid(msg, amounts):
    body = msg["body"]
    if type(body.get("trip")) is int and all(type(body.get(name)) is int and body[name] > 0 for name in amounts):
        return True
    node.reply_error(msg, 12, "malformed")
    return False


class Journaled:
    def __init__(self):
        self.events = node.load("events") or []
        for event in self.events:
            self.apply(*event)

    def log(self, *event):
        self.events.append(event)
        node.save("events", self.events)
        self.apply(*event)


class Service(Journaled):
    def __init__(self):
        self.stock = {"free": 1000, "held": 0, "sold": 0}
        self.granted = {}  # trip -> the first reply, which is repeated even after a refund
        self.has = {}      # trip -> its counter and its units
        super().__init__()
        for kind in ("buy", "try_reserve", "refund", "cancel", "confirm"):
            node.on(kind, self.on_request)
        node.on("stock", lambda msg: node.reply(msg, {"type": "stock_ok", **self.stock}))

    def move(self, trip, counter):
        old, units = self.has[trip]
        self.stock[old] -= units
        self.stock[counter] += units
        self.has[trip] = counter, units

    def apply(self, kind, trip, units):
        if trip not in self.granted:
            self.granted[trip] = 0 < units <= self.stock["free"]
            self.has[trip] = "free", units if self.granted[trip] else 0
            self.move(trip, "sold" if kind == "buy" else "held")
        elif kind in ("refund", "cancel"):
            self.move(trip, "free")
        elif kind == "confirm" and self.has[trip][0] == "held":
            self.move(trip, "sold")

    def on_request(self, msg):
        body = msg["body"]
        takes = body["type"] in ("buy", "try_reserve")
        if is_valid(msg, ["units"] * takes):
            event = [body["type"], body["trip"], body["units"] if takes else 0]
            if event not in map(list, self.events):
                self.log(*event)
            fields = {"granted": self.granted[body["trip"]]} if takes else {}
            node.reply(msg, {"type": body["type"] + "_ok", "trip": body["trip"], **fields})


class Trip:
    def __init__(self, request):
        self.request = request
        self.is_saga = request["type"] == "book"
        self.order = sorted(PARTS, reverse=not self.is_saga)
        self.granted, self.finished = [], set()
        self.undo = None  # once the trip has failed: the services that may have units

    def is_undecided(self):
        return self.undo is None and len(self.granted) < len(PARTS)

    def open_requests(self):
        if self.is_undecided():
            return [(self.order[len(self.granted)], "buy" if self.is_saga else "try_reserve")]
        if self.undo is None:
            return [] if self.is_saga else [(name, "confirm") for name in self.order if name not in self.finished]
        left = [name for name in self.undo if name not in self.finished]
        return [(name, "refund") for name in left[-1:]] if self.is_saga else [(name, "cancel") for name in left]


class Orchestrator(Journaled):
    def __init__(self):
        self.trips = {}
        super().__init__()
        node.on("book", self.on_book)
        node.on("book_tcc", self.on_book)
        node.on("status", self.on_status)
        for kind in ("buy", "try_reserve", "refund", "cancel", "confirm"):
            node.on(kind + "_ok", self.on_reply)
        for id in self.trips:
            self.give_up(id)
            self.send(id)

    def apply(self, id, event, detail):
        trip = self.trips[id] = Trip(detail) if event == "accepted" else self.trips[id]
        if event == "granted":
            trip.granted.append(detail)
        elif event == "finished":
            trip.finished.add(detail)
        elif event in ("refused", "given up"):
            trip.undo = trip.order[:len(trip.granted) + (event == "given up")]

    def send(self, id, wait_ms=100):
        trip = self.trips[id]
        for name, kind in trip.open_requests():
            units = {"units": trip.request[PARTS[name]]} if trip.is_undecided() else {}
            node.send(name, {"type": kind, "trip": id, **units})
            node.timer(f"resend {id}", wait_ms, lambda: self.send(id, wait_ms + wait_ms // 8))

    def give_up(self, id):
        if self.trips[id].is_undecided():
            self.log(id, "given up", None)
            self.send(id)

    def on_reply(self, msg):
        body, trip = msg["body"], self.trips.get(msg["body"].get("trip"))
        if trip and (msg["src"], body["type"][:-len("_ok")]) in trip.open_requests():
            event = "finished" if not trip.is_undecided() else "granted" if body["granted"] else "refused"
            self.log(body["trip"], event, msg["src"])
            self.send(body["trip"])

    def on_book(self, msg):
        body = msg["body"]
        if not is_valid(msg, PARTS.values()):
            return
        id = body["trip"]
        if id not in self.trips:
            self.log(id, "accepted", body)
            self.send(id)
            node.timer(f"deadline {id}", 2000 if body["type"] == "book" else 1000, lambda: self.give_up(id))
        node.reply(msg, {"type": body["type"] + "_ok"})

    def on_status(self, msg):
        if is_valid(msg, []):
            trip = self.trips.get(msg["body"]["trip"])
            outcome = trip and ("pending" if trip.open_requests() else "booked" if trip.undo is None else "failed")
            node.reply(msg, {"type": "status_ok", "state": outcome or "unknown"})


node.on("init", lambda msg: Service() if node.node_id in PARTS else Orchestrator())
node.run()
