from lesson_kit import Break, Figure, Label, edit, wrong

STORES_WITHOUT_LOOKUP = edit(
    ("self.lookup(key, lambda lookup: self.store_at(list(lookup.closest()), key, value, on_done))",
     "self.store_at(list(Lookup(self, '', key, None).closest()), key, value, on_done)"))
ONLY_WRITER_REPUBLISHES = edit(
    ("self.id = -1", "self.own, self.id = {}, -1"),
    ("self.publish(msg[", "self.own[msg['body']['key']] = msg['body']['value']\n            self.publish(msg["),
    ("self.values.keys() - self.received", "self.own"),
    ("self.values[key], lambda copies", "self.own[key], lambda copies"))

BREAKS = [
    Break("table", wrong("evicts_live_contacts"), "table-full", fails="a node keeps its live contacts"),
    Break("lookup", wrong("joins_without_lookups"), "lookup-64", fails="56 of 100"),
    Break("store", STORES_WITHOUT_LOOKUP, "store-get", fails="a value is stored at the nodes closest"),
    Break("churn", ONLY_WRITER_REPUBLISHES, "churn-crash", fails="republishing restores k copies"),
]

IDS, TARGET = {"n1": 0b0000, "n2": 0b1000, "n3": 0b1110, "n4": 0b1100}, 0b1101
ONE_CONTACT = edit(("BITS, K, ALPHA = 16, 4, 3", "BITS, K, ALPHA = 4, 1, 1"))
LOOKUP = f"""scenario: 1
lab: kademlia
nodes: 4
latency: 10ms
n1 join id={IDS['n1']}
n2 join id={IDS['n2']} via=n1
n3 join id={IDS['n3']} via=n2
n4 join id={IDS['n4']} via=n3
n1 lookup target={TARGET}
"""


def hops():
    asked = []

    def with_distance(words, node):
        return Label(words, cells={node: [(f"{IDS[node] ^ TARGET:04b}", 1)]}, gauge=IDS[node] ^ TARGET)

    def label(e):
        if e.kind == "call" and e.type == "lookup":
            e.src, e.dst = e.dst, None
            asked.append(e.src)
            return with_distance(f"target {TARGET:04b}: distance {IDS[e.src] ^ TARGET}", e.src)
        if asked and e.kind == "recv" and e.type == "find_node":
            asked.append(e.dst)
            return with_distance(f"asks {IDS[e.dst]:04b}: distance {IDS[e.dst] ^ TARGET}", e.dst)
        if asked and e.kind == "recv" and e.type == "find_node_ok":
            new = [f"knows {IDS[node]:04b}" for node in e.body["contacts"] if node not in asked]
            return new[0] if new else "knows no closer node"
        if e.kind == "reply" and e.type == "lookup_ok":
            e.dst = None
            return f"!{IDS[e.body['nodes'][0]]:04b} is the closest"
    return label


FIGURES = [Figure("lookup", ONE_CONTACT, LOOKUP, hops(), names={node: f"{id:04b}" for node, id in IDS.items()},
                  legend="Boxes and bars show the XOR distance to the target. Each hop clears its highest bit.")]
