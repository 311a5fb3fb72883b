# test: storm  only a call's first attempt asks the breaker
# next: ask the breaker before every attempt
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
import resilience


class Wrong(resilience.Gateway):
    def attempt(self, call):
        breaker = call.upstream.breaker
        if call.attempts:
            breaker.allows = lambda now: True
        super().attempt(call)
        vars(breaker).pop("allows", None)


resilience.main(Wrong)
