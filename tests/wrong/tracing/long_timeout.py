# test: retry-lost  an attempt times out after 900 ms
# next: which timeout
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing

tracing.TIMEOUT_MS = 900
tracing.Service().node.run()
