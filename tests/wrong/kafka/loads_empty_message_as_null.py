# test: epoch-restart  after a restart, a message that is 0, false or empty is null
# next: treat an empty or false one as missing
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka  # noqa: E402


class Wrong(kafka.Broker):
    def open_log(self):
        log = super().open_log()
        for entry in log.entries:
            if entry["request"]["type"] == "send":
                entry["request"]["msg"] = entry["request"]["msg"] or None
        return log


kafka.main(Wrong)
