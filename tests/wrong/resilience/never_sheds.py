# test: overload-shed  the backend queues every job
# next: compare its backlog
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Backend, main


class Wrong(Backend):
    def should_shed(self, takes_ms, timeout_ms):
        return False


main(backend=Wrong)
