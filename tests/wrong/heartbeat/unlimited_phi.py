# test: phi-level  phi is limited only when the probability rounds to zero
# next: limit phi to 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


heartbeat.PHI_MAX = 300
heartbeat.Detector().node.run()
