"""The node of the resharding demo: the reference solution, with few enough virtual nodes to see each on the ring."""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "solutions/shard/python"))
from shard import Shard, main, number_of  # noqa: E402

VIRTUAL_NODES = 2


def degrees(name):
    return "%.1f" % (360 * number_of(name) / 2 ** 64)


class VisibleRing(Shard):
    on_screen = vacated = frozenset()

    def points(self, name):
        return super().points(name)[:VIRTUAL_NODES]

    def init(self, msg):
        super().init(msg)
        self.show_ring()

    def save(self):
        """Every change to the table or the membership is saved."""
        super().save()
        self.show_ring()

    def show_ring(self):
        me = self.node.node_id
        names = set(self.table) | set(self.points(me) if me in self.map["now"]["nodes"] else ())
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


main(VisibleRing)
