"""The node of the causal-album demo. Each node draws the writes that it has received, and their dependencies."""
from drawing import Picture, after_each_event, announce_logs, item, reference

causal = reference("causal")

KEYS = {1: "photo", 2: "album", 3: "title"}
LAYERS = {2: 0, 1: 1, 3: 2}  # by key: the album is above the photo that it depends on
VISIBLE, HELD = "green", "orange"


class Drawn(causal.Replica):
    def __init__(self, node):
        super().__init__(node)
        announce_logs(node, "holds back")
        self.picture = Picture(node, "graph:Writes (keys: 1 photo, 2 album, 3 title)")
        after_each_event(node, lambda: self.picture.draw(self.items()))

    def make_visible(self, write):
        super().make_visible(write)
        outcome = "is visible" if self.store[write.key] == write else "loses to a write with a higher version"
        self.node.log(f"key {write.key} = {write.value} {outcome}")

    def name(self, version):
        return f"{self.node.node_id}-{version}"

    def vertex(self, version, label, colour=None, **keys):
        return item(self.name(version), label, colour=colour, panel=self.node.node_id, layout="tree", **keys)

    def is_discarded(self, write):
        """It lost to a write with the same Lamport time, which cannot have known of it."""
        winner = self.store[write.key]
        return winner != write and winner.version // causal.NODE_SLOTS == write.version // causal.NODE_SLOTS

    def write_items(self, write):
        label, layer = f"{KEYS.get(write.key, f'key {write.key} =')} {write.value}", LAYERS.get(write.key)
        held = write in self.held
        deps = [{"at": self.name(dep), "label": "waits for" if held else "depends on",
                 "mark": "focus" if held else None} for dep in write.deps]
        if held:
            yield self.vertex(write.version, label, HELD, detail="HELD BACK", mark="focus", layer=layer, to=deps)
        elif self.store[write.key] == write:
            yield self.vertex(write.version, label, VISIBLE, detail="visible", layer=layer, to=deps)
        elif self.is_discarded(write):
            yield self.vertex(write.version, label, detail="discarded", mark="gone", layer=layer, to=deps)
        for dep in write.deps:
            if dep not in self.writes:
                yield self.vertex(dep, "its dependency", detail="not received", mark="faint")

    def items(self):
        if not self.writes:
            yield self.vertex("empty", "no writes", mark="faint")
        for write in self.writes.values():
            yield from self.write_items(write)


causal.main(Drawn)
