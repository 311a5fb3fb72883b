# test: detect-crash  the leader sends no heartbeats
# next: keeps starting elections
# rule: 4, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Bully, main


class Wrong(Bully):
    def send_heartbeats(self):
        pass


main(bully=Wrong)
