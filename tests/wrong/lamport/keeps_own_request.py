# test: use-two  gives the resource back and leaves its request in its own queue
# next: Which requests were in its queue
# rule: 10, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    mine = ()

    def tell_all(self, type):
        time = super().tell_all(type)
        if type == "request":
            self.mine += (time,)
        return time

    def is_first(self):
        me = self.node.node_id
        return all(self.place(self.mine[0], me) <= self.place(time, name) for name, time in self.queue.items())


lamport.main(Wrong)
