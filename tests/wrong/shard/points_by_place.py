# test: ring-join  the points are named after a node's place in the list, and the number of nodes
# next: depend on the number of nodes, or on their positions
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
import shard


class Wrong(shard.Shard):
    def ring(self, nodes):
        if tuple(nodes) not in self.rings:
            places = {"%d of %d" % (i, len(nodes)): name for i, name in enumerate(nodes)}
            self.rings[tuple(nodes)] = sorted((shard.number_of(point), name) for place, name in places.items()
                                              for point in self.points(place))
        return self.rings[tuple(nodes)]

    def moves_on_ring(self, before, now):
        return {(old, new) for old in before["nodes"] for new in now["nodes"] if before["nodes"] != now["nodes"]}


shard.main(Wrong)
