# test: group-rebalance  commit_group refuses only lower generations
# next: or only lower ones
# rule: 32
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kafka/python"))
import kafka


class Wrong(kafka.StateMachine):
    def commit_group(self, request):
        current = self.groups.get(request["group"], kafka.Group()).generation
        return super().commit_group({**request, "generation": min(request["generation"], current)})


kafka.main(state=Wrong)
