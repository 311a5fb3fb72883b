"""The node of the overlays demo. It draws its links in each overlay, and the link on which a broadcast reached it.

The request `zoom overlay=NAME` hides the other overlays, and `paths` arranges the nodes by their hop count."""
from drawing import Picture, after_each_event, announce, announce_logs, item, reference

topologies = reference("topologies")

WAITING, ORIGIN, REACHED, REPAIRED = "tan", "orange", "green", "purple"
HOP_COLOURS = (ORIGIN, REACHED, "blue", "purple")


class Drawn(topologies.Router):
    def __init__(self):
        super().__init__()
        announce_logs(self.node, "bypassing")
        self.overlays = topologies.OVERLAYS
        self.arrival = {}  # overlay -> the sender and hop count of the latest value
        self.values = {}   # overlay -> that value
        self.by_hops = False
        self.node.on("zoom", self.on_zoom)
        self.node.on("paths", self.on_paths)
        picture = Picture(self.node, "graph:The paths of a broadcast (node:value)")
        after_each_event(self.node, lambda: picture.draw(map(self.path if self.by_hops else self.vertex,
                                                             self.overlays)))

    def on_zoom(self, msg):
        self.overlays = [name for name in topologies.OVERLAYS if name == msg["body"].get("overlay")]
        self.arrival.clear()
        self.by_hops = False
        self.node.reply(msg, {"type": "zoom_ok"})

    def on_paths(self, msg):
        self.by_hops = True
        self.node.reply(msg, {"type": "paths_ok"})

    def show(self, packet, sender):
        super().show(packet, sender)
        self.node.log(f"delivered {packet['value']} on the {packet['overlay']} overlay, at hop {packet['hops']}")
        self.arrival[packet["overlay"]] = sender, packet["hops"]
        self.values[packet["overlay"]] = packet["value"]
        announce(self.node, f"delivered {packet['value']} on the {packet['overlay']} overlay")

    def name(self, overlay, index):
        """Panels are ordered by the names of their vertices."""
        return f"{topologies.OVERLAYS.index(overlay)}-{overlay}-{self.node.node_ids[index]}"

    def title(self, overlay):
        if overlay == "gossip":
            return f"gossip: fanout {len(self.view)}"
        ends = sum(peer != at for at in range(self.size) for peer in self.neighbours(overlay, at))
        return f"{overlay}: {ends // 2} links"

    def path(self, overlay):
        """The mesh has too many nodes at one hop for a line, so it runs from left to right."""
        sender, hops = self.arrival.get(overlay, (None, 0))
        arrow = None if sender is None else {"at": self.name(overlay, sender), "mark": "focus"}
        return item(self.name(overlay, self.me), self.node.node_id, panel=self.title(overlay), layer=hops, from_=arrow,
                    layout="layers" if overlay == "mesh" else "tree", colour=HOP_COLOURS[min(hops, 3)],
                    heading=f"hop {hops}" if hops and overlay == "mesh" else None,
                    detail=f"hop {hops}" if hops and overlay == "ring" else None)

    def vertex(self, overlay):
        peers = [peer for peer in self.neighbours(overlay, self.me) if peer != self.me]
        links = [{"at": self.name(overlay, peer), "mark": "faint"} for peer in peers]
        sender, hops = self.arrival.get(overlay, (None, None))
        colour, arrow, detail = WAITING if hops is None else ORIGIN, None, None
        if sender is not None:
            colour, arrow = REACHED, {"at": self.name(overlay, sender), "mark": "focus"}
            if overlay == "tree" and sender not in peers:
                colour, arrow["label"] = REPAIRED, "bypass"
        if len(self.overlays) == 1:
            detail = None if hops is None else "origin" if hops == 0 else f"hop {hops}"
        tree, arrows = overlay == "tree", [arrow] if arrow else []
        if tree and len(self.overlays) == 1:  # as arrows, the links can share lines with the paths
            arrows += [link for link, peer in zip(links, peers) if peer < self.me]
        label = self.node.node_id + ("" if hops is None else f":{self.values[overlay]}")
        return item(self.name(overlay, self.me), label, panel=self.title(overlay), detail=detail,
                    layout="tree" if tree else "ring", layer=(self.me + 1).bit_length() if tree else None,
                    colour=colour, links=links, from_=arrows)


Drawn().node.run()
