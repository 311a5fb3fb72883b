# test: use-two  Ricart and Agrawala: lets an answer wait while it wants the resource, and not while it has it
# next: Which requests were in its queue
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/lamport"))
import ricart_agrawala as short


class Wrong(short.Short):
    def on_request(self, msg):
        asked, self.asked = self.asked, self.missing and self.asked
        super().on_request(msg)
        self.asked = asked


short.lamport.main(Wrong)
