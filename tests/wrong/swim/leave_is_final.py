# test: join-again  a member that has announced its leave is never accepted again
# next: outrank an earlier leave
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
import swim


class Wrong(swim.Swim):
    left = ()

    def ping(self, msg):
        if msg["body"]["news"][msg["src"]][1] == swim.DEAD:
            self.left += (msg["src"],)
        super().ping(msg)

    def learn(self, news):
        super().learn({name: what for name, what in news.items() if name not in self.left or what[1] == swim.DEAD})


swim.main(Wrong)
