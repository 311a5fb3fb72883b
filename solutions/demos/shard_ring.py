"""The node of the resharding demo: the reference solution, with few enough virtual nodes to see each on the ring.
With a strategy that has no ring, it draws the keys of each node in a row."""
from drawing import Picture, announce, item, own_row, reference

shard = reference("shard")
VIRTUAL_NODES = 2


def degrees(name):
    return "%.1f" % (360 * shard.number_of(name) / 2 ** 64)


class VisibleRing(shard.Shard):
    on_screen = vacated = frozenset()

    def points(self, name):
        return super().points(name)[:VIRTUAL_NODES]

    def init(self, msg):
        self.rows = Picture(self.node, "levels:the keys that each node stores")
        self.came_from = {}  # by key, in the latest change
        super().init(msg)
        self.draw()

    def save(self):
        """Every change to the table or the membership is saved."""
        super().save()
        self.draw()

    def adopt(self, new):
        self.came_from = {}
        if self.is_maker():
            before, now = (" ".join(new[when]["nodes"]) for when in ("before", "now"))
            announce(self.node, f"the members stay {now}" if now == before else
                     f"begins to change the members from {before} to {now}")
        super().adopt(new)

    def take(self, msg):
        keys = sorted(msg["body"]["part"].keys() - self.table.keys())
        super().take(msg)
        if keys and keys[0] in self.table:
            self.came_from.update(dict.fromkeys(keys, msg["src"]))
            announce(self.node, f"took over {', '.join(keys)} from {msg['src']}")
            self.draw()

    def draw(self):
        is_member = self.node.node_id in self.map["now"]["nodes"]
        (self.show_ring if self.strategy == "ring" else self.show_row)(is_member)

    def show_row(self, is_member):
        me = self.node.node_id
        keys = [item(f"{me}/{key}", f"{key}, from {self.came_from[key]}" if key in self.came_from else key, row=me,
                     colour="orange" if key in self.came_from else "blue", durable=True) for key in self.table]
        self.rows.draw([own_row(self.node, me if is_member else f"{me}: no member"), *keys])

    def show_ring(self, is_member):
        me = self.node.node_id
        names = set(self.table) | set(self.points(me) if is_member else ())
        removed = [(name,) for name in sorted(self.on_screen - names)]
        added = [(name, degrees(name), me) for name in sorted(names - self.on_screen)]
        self.node.show_all("ring", removed + added)
        self.on_screen = names
        self.show_vacated([name for name, in removed if name in self.points(me)], names)

    def show_vacated(self, left, occupied):
        me = self.node.node_id
        self.node.show_all("vacated", [(name, degrees(name), me) for name in left])
        self.node.show_all("vacated", [(name,) for name in sorted(self.vacated & occupied)])
        self.vacated = (self.vacated | set(left)) - occupied


shard.main(VisibleRing)
