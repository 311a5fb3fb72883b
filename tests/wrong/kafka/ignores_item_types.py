# test: group-garbage  consume accepts any list as its keys
# next: consume handler check each field
# rule: 35
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka  # noqa: E402

kafka.FIELDS["consume"]["keys"] = lambda value: isinstance(value, list)


class Wrong(kafka.StateMachine):
    def assignment(self, group, member, keys):
        return super().assignment(group, member, [str(key) for key in keys])


kafka.main(state=Wrong)
