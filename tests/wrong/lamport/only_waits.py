# test: use-two  takes the resource when everybody has answered, whoever asked first
# next: until its own request is the first
# rule: 12, 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def is_first(self):
        return True


lamport.main(Wrong)
