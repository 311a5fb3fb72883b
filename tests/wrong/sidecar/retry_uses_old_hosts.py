# test: retry-idempotent  a retry chooses among the hosts with which its call began
# next: newest configuration
# rule: 13, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
import sidecar


class Wrong(sidecar.Sidecar):
    def on_call(self, call):
        call["config"] = self.config
        super().on_call(call)

    def on_result(self, call, host, is_retry, reply):
        current, self.config = self.config, call["config"]
        super().on_result(call, host, is_retry, reply)
        self.config = current


sidecar.main(Wrong)
