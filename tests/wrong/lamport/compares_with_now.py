# test: use-five  Ricart and Agrawala: compares a request with its clock, and not with its own request
# next: Which requests were in its queue
# rule: 12, 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/lamport"))
import ricart_agrawala as short


class Wrong(short.Short):
    def on_request(self, msg):
        asked, self.asked = self.asked, self.asked and self.time
        super().on_request(msg)
        self.asked = asked


short.lamport.main(Wrong)
