"""saga: books a flight, a hotel and a car at three services, all or nothing, without locks.

`book` runs a saga (Garcia-Molina and Salem, "Sagas", 1987, section 1): it buys one part after another, and after a
refusal refunds them in reverse order. `book_tcc` runs try-confirm-cancel: it holds all parts first, and then decides.

n1 is the orchestrator. It saves each trip's state together with the requests that it still has to deliver, in a
transactional outbox. Delivery is at least once and in any order, so the services keep a record of every trip."""
from __future__ import annotations

import os
import sys
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab

Json = dict[str, Any]

SERVICES = ["n2", "n3", "n4"]
PARTS = ["flight", "hotel", "car"]
CAPACITY = 1000
RESEND_MS = 200
GIVE_UP_MS = 1000


def is_valid(node: dlab.Node, msg: Json, amounts: list[str]) -> bool:
    """Replies with an error if the request is not."""
    body = msg["body"]
    if type(body.get("trip")) is int and all(type(body.get(name)) is int and body[name] > 0 for name in amounts):
        return True
    node.reply_error(msg, 12, "the trip must be an integer, and each number of units a positive one")
    return False


class Service:
    """A record's state is held, sold, refused or undone. The counters follow from the records."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.records: dict[str, Json] = node.load("records") or {}
        node.on("buy", lambda msg: self.on_take(msg, "sold"))
        node.on("try_reserve", lambda msg: self.on_take(msg, "held"))
        node.on("refund", self.on_undo)
        node.on("cancel", self.on_undo)
        node.on("confirm", self.on_confirm)
        node.on("stock", lambda msg: node.reply(msg, {"type": "stock_ok", **self.stock()}))
        node.show("stock", "free", self.stock()["free"])

    def stock(self) -> Json:
        held, sold = (sum(r["units"] for r in self.records.values() if r["state"] == s) for s in ("held", "sold"))
        return {"free": CAPACITY - held - sold, "held": held, "sold": sold}

    def state_of(self, trip: int) -> str | None:
        return self.records.get(str(trip), {}).get("state")

    def record(self, trip: int, state: str, units: int = 0) -> None:
        self.records[str(trip)] = {"state": state, "units": units}
        self.node.save("records", self.records)
        self.node.show("trip", trip, state, tone=state)
        self.node.log(f"trip {trip}: {state}")
        self.node.show("stock", "free", self.stock()["free"])

    def take(self, trip: int, units: int, state: str) -> bool:
        """Only a trip without a record can take units. That stops duplicates, and requests that come too late."""
        if self.state_of(trip) is None:
            self.record(trip, state if units <= self.stock()["free"] else "refused", units)
        return self.state_of(trip) in ("held", "sold")

    def undo(self, trip: int) -> None:
        """For a trip without a record this leaves a tombstone, because its request may still be in flight."""
        if self.state_of(trip) not in ("undone", "refused"):
            self.record(trip, "undone")

    def confirm(self, trip: int) -> None:
        if self.state_of(trip) == "held":
            self.record(trip, "sold", self.records[str(trip)]["units"])

    def reply(self, msg: Json, **fields: object) -> None:
        self.node.reply(msg, {"type": msg["body"]["type"] + "_ok", "trip": msg["body"]["trip"], **fields})

    def on_take(self, msg: Json, state: str) -> None:
        if is_valid(self.node, msg, ["units"]):
            self.reply(msg, granted=self.take(msg["body"]["trip"], msg["body"]["units"], state))

    def on_undo(self, msg: Json) -> None:
        if is_valid(self.node, msg, []):
            self.undo(msg["body"]["trip"])
            self.reply(msg)

    def on_confirm(self, msg: Json) -> None:
        if is_valid(self.node, msg, []):
            self.confirm(msg["body"]["trip"])
            self.reply(msg)


class Orchestrator:
    """Each handler is one local transaction: it changes a trip and the outbox, and ends with commit()."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        saved = self.load()
        self.trips: dict[str, Json] = saved["trips"]
        self.outbox: dict[str, Json] = saved["outbox"]  # "trip/service" -> the message that has no reply yet
        self.unsent: list[Json] = []
        self.relay_is_set = False
        node.on("book", self.on_book)
        node.on("book_tcc", self.on_book)
        node.on("status", self.on_status)
        for name in ("buy", "refund", "try_reserve", "confirm", "cancel"):
            node.on(name + "_ok", self.on_reply)
        node.show_all("trip", [(trip["id"], trip["state"], trip["state"]) for trip in self.trips.values()])
        self.resume()

    def resume(self) -> None:
        for trip in self.trips.values():
            if trip["state"] == "trying":
                self.set_deadline(trip)
        self.relay()

    # --- the outbox ---

    def load(self) -> Json:
        return self.node.load("state") or {"trips": {}, "outbox": {}}

    def save(self) -> None:
        """One file, so that no crash can separate a change from the messages that it causes."""
        self.node.save("state", {"trips": self.trips, "outbox": self.outbox})

    def post(self, trip: Json, step: int, kind: str) -> None:
        """Replaces the trip's earlier request to that service."""
        body = {"type": kind, "trip": trip["id"]}
        if kind in ("buy", "try_reserve"):
            body["units"] = trip["units"][step]
        message = self.outbox[f"{trip['id']}/{SERVICES[step]}"] = {"dest": SERVICES[step], "body": body}
        self.unsent.append(message)

    def commit(self, trip: Json) -> None:
        self.save()
        self.node.show("trip", trip["id"], trip["state"], tone=trip["state"])
        self.send(self.unsent)
        self.unsent = []

    def send(self, messages: list[Json]) -> None:
        for message in messages:
            self.node.send(message["dest"], message["body"])
        if self.outbox and not self.relay_is_set:
            self.relay_is_set = True
            self.node.timer("relay", RESEND_MS, self.relay)

    def relay(self) -> None:
        self.relay_is_set = False
        self.send(list(self.outbox.values()))

    def on_reply(self, msg: Json) -> None:
        """A reply whose request has left the outbox is a duplicate, or comes too late."""
        body = msg["body"]
        key = f"{body.get('trip')}/{msg['src']}"
        if key not in self.outbox or self.outbox[key]["body"]["type"] + "_ok" != body["type"]:
            return
        del self.outbox[key]
        trip = self.trips[str(body["trip"])]
        getattr(self, "after_" + body["type"][:-len("_ok")])(trip, SERVICES.index(msg["src"]), body.get("granted"))
        self.commit(trip)

    # --- clients ---

    def is_new(self, trip_id: int) -> bool:
        return str(trip_id) not in self.trips

    def on_book(self, msg: Json) -> None:
        body = msg["body"]
        if not is_valid(self.node, msg, PARTS):
            return
        if self.is_new(body["trip"]):
            trip = self.trips[str(body["trip"])] = {"id": body["trip"], "units": [body[part] for part in PARTS]}
            if body["type"] == "book":
                self.buy(trip, 0)
            else:
                self.try_all(trip)
            self.commit(trip)
        self.node.reply(msg, {"type": body["type"] + "_ok"})

    def on_status(self, msg: Json) -> None:
        if is_valid(self.node, msg, []):
            state = self.trips.get(str(msg["body"]["trip"]), {"state": "unknown"})["state"]
            public = state if state in ("unknown", "booked", "failed") else "pending"
            self.node.reply(msg, {"type": "status_ok", "state": public})

    # --- the saga: T1, T2, T3, or T1 ... Tj, Cj ... C1 ---

    def buy(self, trip: Json, step: int) -> None:
        if step == len(SERVICES):
            trip["state"] = "booked"
            self.node.log(f"trip {trip['id']} is booked")
        else:
            trip["state"] = "buying"
            self.post(trip, step, "buy")

    def refund(self, trip: Json, step: int) -> None:
        if step < 0:
            trip["state"] = "failed"
        else:
            trip["state"] = "refunding"
            self.post(trip, step, "refund")

    def after_buy(self, trip: Json, step: int, granted: bool) -> None:
        if granted:
            self.buy(trip, step + 1)
        else:
            self.node.log(f"trip {trip['id']}: {SERVICES[step]} refused, so the earlier steps are compensated")
            self.refund(trip, step - 1)

    def after_refund(self, trip: Json, step: int, _: None) -> None:
        self.refund(trip, step - 1)

    # --- try-confirm-cancel ---

    def post_all(self, trip: Json, state: str, kind: str) -> None:
        trip["state"] = state
        for step in range(len(SERVICES)):
            self.post(trip, step, kind)

    def all_have_replied(self, trip: Json) -> bool:
        return not any(f"{trip['id']}/{service}" in self.outbox for service in SERVICES)

    def try_all(self, trip: Json) -> None:
        self.post_all(trip, "trying", "try_reserve")
        self.set_deadline(trip)

    def set_deadline(self, trip: Json) -> None:
        self.node.timer(f"deadline {trip['id']}", GIVE_UP_MS, lambda: self.on_deadline(trip))

    def on_deadline(self, trip: Json) -> None:
        if trip["state"] == "trying":
            self.cancel_all(trip)
            self.commit(trip)

    def cancel_all(self, trip: Json) -> None:
        """A service that has not replied may hold units too."""
        self.node.log(f"trip {trip['id']}: cancelling all reservations")
        self.post_all(trip, "cancelling", "cancel")

    def after_try_reserve(self, trip: Json, _: int, granted: bool) -> None:
        if not granted:
            self.cancel_all(trip)
        elif self.all_have_replied(trip):
            self.post_all(trip, "confirming", "confirm")

    def after_confirm(self, trip: Json, *_: object) -> None:
        if self.all_have_replied(trip):
            trip["state"] = "booked"

    def after_cancel(self, trip: Json, *_: object) -> None:
        if self.all_have_replied(trip):
            trip["state"] = "failed"


def main(orchestrator: type[Orchestrator] = Orchestrator, service: type[Service] = Service) -> None:
    node = dlab.Node()

    def init(_: Json) -> None:
        if node.node_id in SERVICES:
            service(node)
        else:
            orchestrator(node)

    node.on("init", init)
    node.run()


if __name__ == "__main__":
    main()
