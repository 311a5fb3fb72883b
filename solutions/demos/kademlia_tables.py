"""The reference solution of kademlia, which also draws its values and its routing table, and tells of its clients'
lookups. Unlike the tree of the dht demo, this picture suits any IDs."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce, item, own_row, reference

kademlia = reference("kademlia")


class TracedLookup(kademlia.Lookup):
    def __init__(self, *args):
        super().__init__(*args)
        self.hop = dict.fromkeys(self.candidates, 1)  # one more than that of the node that named it
        self.is_for_client = self.owner.has_request

    def on_reply(self, name, reply):
        for contact in (reply or {}).get("contacts", {}):
            self.hop.setdefault(contact, self.hop[name] + 1)
        super().on_reply(name, reply)

    def finish(self):
        asked = sorted((self.replied | self.waiting | self.failed) - {self.owner.node.node_id})
        hops = [" ".join(name for name in asked if self.hop[name] == hop)
                for hop in sorted({self.hop[name] for name in asked})]
        silent = f"; no reply from {' '.join(sorted(self.failed))}" if self.failed else ""
        if self.is_for_client:
            announce(self.owner.node, f"its lookup of {self.target} asked {', then '.join(hops) or 'no node'}{silent}")
        super().finish()


class DrawnTables(kademlia.Kademlia):
    lookup_class = TracedLookup

    def __init__(self):
        super().__init__()
        self.has_request = False  # a client's is being handled
        self.left_out: set[str] = set()
        self.picture = Picture(self.node, "levels:each node's values and k-buckets (b0, b1, ...)")
        after_each_event(self.node, self.draw)

    def accept(self, msg, field):
        self.has_request = True
        return super().accept(msg, field)

    def on_full_bucket(self, bucket, name, id):
        if name not in self.left_out:
            self.left_out.add(name)
            announce(self.node, f"bucket {self.bucket_index(id)} is full, so {name} gets in only if its oldest "
                                "contact is silent")
        super().on_full_bucket(bucket, name, id)

    def evict(self, name):
        if name in self.contacts():
            announce(self.node, f"evicts {name}, which did not reply")
        super().evict(name)

    def keep(self, key, value):
        if key not in self.values:
            announce(self.node, f"stores a copy of key {key}")
        super().keep(key, value)

    def items(self) -> Iterator[Item]:
        me = self.node.node_id
        yield own_row(self.node, f"{me}, ID {self.id}" if self.id >= 0 else f"{me}, not joined")
        for key, value in self.values.items():
            yield item(f"{me}/key {key}", f"key {key} = {value}", row=me, order=-1, colour="green")
        for index, bucket in enumerate(self.buckets):
            if bucket:
                yield item(f"{me}/{index}", f"b{index}: {' '.join(sorted(bucket))}", row=me, order=index, colour="blue")

    def draw(self) -> None:
        self.has_request = False
        self.picture.draw(self.items())


kademlia.main(DrawnTables)
