# test: isr-replicate  a late commit moves the offset backwards
# next: lower commit overwrite
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
from kafka import StateMachine, main  # noqa: E402


class Wrong(StateMachine):
    def advance(self, committed, offsets):
        committed.update(offsets)


main(state=Wrong)
