# test: group-garbage  commit_group validates each offset only when it stores it
# next: check all offsets before it stores the first
# rule: 35
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka  # noqa: E402

kafka.FIELDS["commit_group"]["offsets"] = lambda value: isinstance(value, dict)


class Wrong(kafka.StateMachine):
    def commit_group(self, request):
        valid = {key: offset for key, offset in request["offsets"].items() if kafka.is_count(offset)}
        reply = super().commit_group({**request, "offsets": valid})
        return reply if valid == request["offsets"] else kafka.error(12, "an offset has the wrong type")


kafka.main(state=Wrong)
