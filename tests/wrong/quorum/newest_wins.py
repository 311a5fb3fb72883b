# test: siblings-two  of two values the one with the later time stays
# next: can it detect concurrent writes
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def write(self, key, context, values):
        times = self.states.get(key, {}).get("times", {})
        super().write(key, context, values)
        state = self.states[key]
        name = "%s:%d" % (self.node.node_id, state["seen"][self.node.node_id])
        self.keep(key, self.newest({**state, "times": {**times, name: self.node.now()}}))

    def merge(self, a, b):
        return self.newest({**super().merge(a, b), "times": {**a.get("times", {}), **b.get("times", {})}})

    def newest(self, state):
        last = sorted(state["values"], key=lambda name: (state["times"][name], name))[-1:]
        return {**state, "values": {name: state["values"][name] for name in last}}


quorum.main(Wrong)
