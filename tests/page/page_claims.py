"""Compares what a page says with the events of its run.

A snapshot has the page's texts, and the numbers of the events to which the page refers. All facts come from the run.
"""
import json
import re

SNAPSHOT = """(() => {
  const texts = (parent, selector) => [...parent.querySelectorAll(selector)].map(e => e.textContent);
  const feedsOf = node => [...columns.get(node).querySelectorAll(".feed")].map((box, i) => ({
    node, events: state.feeds[node][i].events,
    value: box.querySelector(".value").textContent, footer: texts(box, "b, small").join("\\n"),
    chat: [...box.querySelectorAll(".chat li")].map(e => [e.textContent, e.className === "mine"]) }));
  return {
    node: state.node, heading: texts(document, ".own h2 b")[0], notice: $("#notice").textContent,
    feeds: Object.keys(state.feeds).flatMap(feedsOf), shown: [...shownEvents],
    violation: $("#violation").hidden ? "" : $("#violation").textContent,
    entries: [...document.querySelectorAll(".entry")].map((e, i) => ({
      events: visitor.history[i].events, isOfThisRun: visitor.history[i].run === state.run,
      lines: [...e.children].slice(1).map(line => line.textContent) })),
  };
})()"""
LABELS = {"ap_write": "Write to AP", "cp_write": "Write to CP", "say": "Send", "write": "Write", "read": "Read"}
READ_OF = {"ap_write": "ap_read", "cp_write": "cp_read", "say": "read", "write": "read"}
DEFINITE_ERRORS = {1, 10, 11, 12, 14, 20, 21, 22, 30}
NO_SUCH_KEY = 20


class RunFacts:
    def __init__(self, export):
        head, *events = map(json.loads, export.splitlines())
        self.violation, self.events = head.get("violation"), {event["seq"]: event for event in events}

    def of(self, kind, message_type):
        return [event for event in self.events.values() if event["kind"] == kind and event.get("type") == message_type]

    def places_in_chat(self):
        """By the event of each `say`. The reference names a message after its node, and counts that node's posts."""
        places, says = {}, self.of("call", "say")
        for event in self.of("send", "lines"):
            for place, (name, _) in enumerate(event["body"]["lines"], event["body"]["place"]):
                node, _, count = name.split("-")
                places[[say for say in says if say["dst"] == node][int(count) - 1]["seq"]] = place
        return places

    def check(self, page):
        assert page["heading"] == page["node"] and not page["notice"], page
        entries = [entry for entry in page["entries"] if entry["isOfThisRun"]]
        for feed in page["feeds"]:
            self.check_feed(feed, entries)
        for entry in entries:
            self.check_entry(entry, page)
        self.check_violation(page, entries)

    def check_feed(self, feed, entries):
        if not feed.get("events"):
            assert not feed["value"] and "no value has been read" in feed["footer"], feed
            return
        call, reply = (self.events[seq] for seq in feed["events"])
        source = re.search(r"read (?:just now|\d+ s ago)(?: from (\w+))?", feed["footer"])
        assert (source[1] or feed["node"]) == reply["src"], (feed, reply)
        if "texts" in reply["body"]:
            places = self.places_in_chat()
            own = {places.get(entry["events"][0]) for entry in entries}
            assert feed["chat"] == [[text, i in own] for i, text in enumerate(reply["body"]["texts"])], (feed, own)
        else:
            assert feed["value"] == str(reply["body"].get("value", "no value")), (feed, reply)
        if "Refused" in feed["footer"]:
            assert any(error["seq"] > call["seq"] and error["body"]["text"] in feed["footer"]
                       for error in self.of("reply", "error")), feed

    def check_entry(self, entry, page):
        call, reply = (self.events.get(seq) for seq in entry["events"])
        request, outcome, *remarks = entry["lines"]
        body = call["body"]
        assert request.startswith(LABELS[body["type"]]) and request.endswith(call["dst"]), (request, call)
        assert all(json.dumps(body[name]) in request for name in ("key", "value", "text") if name in body), request
        if reply and reply["type"] != "error":
            assert "Succeeded" in outcome, (entry, reply)
        elif reply and reply["body"]["code"] == NO_SUCH_KEY and body["type"] == "read":
            assert "has no value" in outcome, (entry, reply)
        elif reply and reply["body"]["code"] in DEFINITE_ERRORS:
            assert "Refused" in outcome, (entry, reply)
        else:
            assert outcome.startswith("?"), (entry, reply)
        for remark in remarks:
            if remark.startswith("Now:"):
                assert remark == self.fate(call, page), (remark, self.fate(call, page))
            elif remark.startswith("It returned"):
                assert remark == f"It returned {reply['body']['value']}", (remark, reply)
            elif "helps to prove" in remark:
                assert set(entry["events"]) & set(self.violation["evidence"]), entry
            else:
                assert remark == reply["body"]["text"] if reply else "no reply" in remark, (remark, reply)

    def fate(self, call, page):
        reads = [[self.events[seq] for seq in feed["events"]] for feed in page["feeds"] if feed["node"] == page["node"]
                 and feed.get("events")]
        [(read, reply)] = [(read, reply) for read, reply in reads if read["type"] == READ_OF[call["type"]]]
        assert read["seq"] > call["seq"], (read, call)
        node, body = reply["src"], reply["body"]
        if call["type"] != "say":
            value = body.get("value", "no value")
            return f"Now: {node} returns {'this value' if value == call['body']['value'] else f'{value} instead'}."
        delivered = {seq for seq, place in self.places_in_chat().items() if place < len(body["texts"])}
        if call["seq"] not in delivered:
            return f"Now: it is not in {node}'s list."
        own = delivered & {entry["events"][0] for entry in page["entries"] if entry["isOfThisRun"]}
        copies = sum(self.events[seq]["body"]["text"] == call["body"]["text"] for seq in own)
        return f"Now: it is in {node}'s list{f' {copies} times, because you sent it again' if copies > 1 else ''}."

    def check_violation(self, page, entries):
        text = page["violation"]
        if not text:
            return
        evidence = set(self.violation["evidence"])
        assert self.violation["rule"] in text and self.violation["seen"] in text, (text, self.violation)
        assert ("your request" in text) == any(evidence & set(entry["events"]) for entry in entries), text
        assert "this page has shown" not in text or evidence & set(page["shown"]), text
