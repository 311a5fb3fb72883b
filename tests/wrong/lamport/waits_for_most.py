# test: use-five  takes the resource when most nodes have said something later
# next: before it had heard a later one from
# rule: 10, 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def all_are_later(self):
        later = [self.heard.get(name, 0) > self.queue[self.node.node_id] for name in self.others]
        return 2 * sum(later) > len(later)


lamport.main(Wrong)
