# test: isr-replicate  a poll leaves out messages that are empty or false
# next: an empty or false one
# rule: 3, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.StateMachine):
    def read(self, key, start):
        return [(offset, msg) for offset, msg in super().read(key, start) if msg]


kafka.main(state=Wrong)
