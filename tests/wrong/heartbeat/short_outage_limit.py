# test: adaptive-outage  an interval of more than 800 ms counts as an outage
# next: Compare the mean and standard deviation
# rule: 14, 10 then 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


heartbeat.OUTAGE_MS = 800
heartbeat.Detector().node.run()
