# test: group-rebalance  a member is removed after 800 ms
# next: for a whole second
# rule: 34
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka

kafka.SESSION_MS = 800
kafka.main()
