# test: loss  defines the function that tries again inside a loop: in Python, all of them then know the last name only
# next: which peer still needs which value
# rule: 7
from base.broadcaster import Flood


class Wrong(Flood):
    def learn(self, value):
        if value in self.values:
            return
        self.values.add(value)
        for name in self.node.node_ids:
            if name == self.node.node_id:
                continue

            def answered(answer):
                if answer["body"]["type"] == "error":
                    self.node.rpc(name, {"type": "gossip", "value": value}, answered)
            self.node.rpc(name, {"type": "gossip", "value": value}, answered)


Wrong().run()
