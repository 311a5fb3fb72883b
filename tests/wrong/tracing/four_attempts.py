# test: retry-slow  a call is retried three times after its first attempt
# next: count the first attempt
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing

tracing.ATTEMPTS = 4
tracing.Service().node.run()
