"""resilience: a gateway that survives slow and failing backends.

The patterns are from Nygard, "Release It!", and from "Site Reliability Engineering", chapters 21 and 22. Every node
can play both roles. Clients use n1 as the gateway, and the others as backends."""
import os
import sys
from collections import defaultdict
from typing import Any

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, up) for up in ("..", "../../../core/sdk/python")]
import dlab  # noqa: E402
from dlab_validate import reject_malformed  # noqa: E402

Message = dict[str, Any]

ATTEMPT_MS, MAX_ATTEMPTS, BACKOFF_MS = 300, 3, 10
RETRY_TOKENS, CALLS_PER_RETRY = 10, 10
FAILURE_THRESHOLD, OPEN_MS = 5, 1000
SLOTS = 8
TENANT_BURST, MS_PER_TOKEN = 10, 50
UNAVAILABLE, MALFORMED = 11, 12


class Backend:
    """Runs one job at a time. The queue is implicit: each job has a timer for the moment when it ends."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.service_ms = self.fail_next = self.busy_until = self.jobs = 0
        node.on("tune", self.on_tune)
        node.on("work", self.on_work)

    def on_tune(self, msg: Message) -> None:
        if not reject_malformed(self.node, msg, "service_ms:int fail_next:int"):
            self.service_ms, self.fail_next = max(0, msg["body"]["service_ms"]), msg["body"]["fail_next"]
            self.node.reply(msg, {"type": "tune_ok"})

    def on_work(self, msg: Message) -> None:
        if reject_malformed(self.node, msg, "id:int timeout_ms:int"):
            return
        takes_ms = max(0, self.busy_until - self.node.now()) + self.service_ms
        if self.fail_next > 0:
            self.fail_next -= 1
            self.node.reply_error(msg, UNAVAILABLE, "injected failure")
        elif self.should_shed(takes_ms, msg["body"]["timeout_ms"]):
            self.node.reply_error(msg, UNAVAILABLE, "overloaded")
        else:
            self.busy_until = self.node.now() + takes_ms
            self.jobs += 1
            self.node.timer(f"job {self.jobs}", takes_ms,
                            lambda: self.node.reply(msg, {"type": "work_ok", "id": msg["body"]["id"]}))

    def should_shed(self, takes_ms: int, timeout_ms: int) -> bool:
        """A job that ends after its caller has given up only delays the others."""
        return takes_ms > timeout_ms


class TokenBucket:
    """Counts in fractions of a token, so that nothing is lost to rounding. It starts full."""

    def __init__(self, tokens: int, units_per_token: int) -> None:
        self.price = units_per_token
        self.capacity = self.units = tokens * units_per_token
        self.refilled_at = 0

    def add(self, units: int) -> None:
        self.units = min(self.capacity, self.units + units)

    def take(self) -> bool:
        if self.units < self.price:
            return False
        self.units -= self.price
        return True


class Breaker:
    def __init__(self) -> None:
        self.state = "closed"
        self.failures = self.opened_at = 0

    def allows(self, now: int) -> bool:
        """The attempt that makes the breaker half-open is its only probe."""
        if self.state == "open" and now - self.opened_at >= OPEN_MS:
            self.state = "half-open"
            return True
        return self.state == "closed"

    def record(self, succeeded: bool, is_probe: bool, now: int) -> None:
        if self.state != "closed" and not is_probe:
            return  # this attempt began before the breaker opened
        self.failures = 0 if succeeded else self.failures + 1
        if succeeded:
            self.state = "closed"
        elif self.failures >= FAILURE_THRESHOLD:
            self.state, self.opened_at = "open", now


class Upstream:
    """What the gateway keeps for one backend."""

    def __init__(self, name: str, breaker: Breaker) -> None:
        self.name = name
        self.breaker = breaker
        self.budget = TokenBucket(RETRY_TOKENS, CALLS_PER_RETRY)
        self.in_progress = 0


class Call:
    def __init__(self, msg: Message, upstream: Upstream, now: int) -> None:
        self.msg = msg
        self.upstream = upstream
        self.deadline: int = now + msg["body"]["timeout_ms"]
        self.attempts = 0


class Gateway:
    def __init__(self, node: dlab.Node, breaker: type[Breaker]) -> None:
        self.node = node
        self.upstreams = {name: Upstream(name, breaker()) for name in node.node_ids}
        self.tenants: dict[str, TokenBucket] = defaultdict(lambda: TokenBucket(TENANT_BURST, MS_PER_TOKEN))
        self.retries = 0
        node.on("call", self.on_call)

    def on_call(self, msg: Message) -> None:
        if reject_malformed(self.node, msg, "id:int backend:text timeout_ms:int tenant?:text"):
            return
        upstream = self.upstreams.get(msg["body"]["backend"])
        if upstream is None:
            self.node.reply_error(msg, MALFORMED, "no such backend")
        elif "tenant" in msg["body"] and not self.is_within_rate(msg["body"]["tenant"]):
            self.node.reply_error(msg, UNAVAILABLE, "rate limit exceeded")
        elif not self.has_free_slot(upstream):
            self.node.reply_error(msg, UNAVAILABLE, "bulkhead full")
        else:
            upstream.in_progress += 1
            upstream.budget.add(1)
            self.attempt(Call(msg, upstream, self.node.now()))

    def is_within_rate(self, tenant: str) -> bool:
        bucket = self.tenants[tenant]
        bucket.add(self.node.now() - bucket.refilled_at)
        bucket.refilled_at = self.node.now()
        return bucket.take()

    def has_free_slot(self, upstream: Upstream) -> bool:
        return upstream.in_progress < SLOTS

    def attempt_timeout(self, call: Call) -> int:
        return min(ATTEMPT_MS, call.deadline - self.node.now())

    def attempt(self, call: Call) -> None:
        timeout_ms, breaker = self.attempt_timeout(call), call.upstream.breaker
        if timeout_ms <= 0:
            self.finish(call, "deadline exceeded")
        elif not breaker.allows(self.node.now()):
            if call.attempts:
                call.upstream.budget.add(CALLS_PER_RETRY)  # a retry that is not sent returns its token
            self.finish(call, "circuit open")
        else:
            call.attempts += 1
            is_probe = breaker.state == "half-open"
            self.node.rpc(call.upstream.name, {"type": "work", "id": call.msg["body"]["id"], "timeout_ms": timeout_ms},
                          lambda reply: self.on_result(call, reply["body"]["type"] == "work_ok", is_probe), timeout_ms)
            self.show(call.upstream)

    def on_result(self, call: Call, succeeded: bool, is_probe: bool) -> None:
        call.upstream.breaker.record(succeeded, is_probe, self.node.now())
        backoff_ms = self.node.random(BACKOFF_MS << call.attempts)
        if succeeded:
            self.finish(call, "")
        elif self.may_retry(call, backoff_ms):
            self.retries += 1
            self.node.timer(f"retry {self.retries}", backoff_ms, lambda: self.attempt(call))
        else:
            self.finish(call, "the backend failed")

    def may_retry(self, call: Call, backoff_ms: int) -> bool:
        in_time = self.node.now() + backoff_ms < call.deadline
        return call.attempts < MAX_ATTEMPTS and in_time and call.upstream.budget.take()

    def finish(self, call: Call, error: str) -> None:
        call.upstream.in_progress -= 1
        if error:
            self.node.reply_error(call.msg, UNAVAILABLE, error)
        else:
            self.node.reply(call.msg, {"type": "call_ok"})
        self.show(call.upstream)

    def show(self, upstream: Upstream) -> None:
        state = upstream.breaker.state
        self.node.show("breaker", upstream.name, state, tone=1 + ("closed", "open", "half-open").index(state))


def main(gateway: type[Gateway] = Gateway, breaker: type[Breaker] = Breaker, backend: type[Backend] = Backend) -> None:
    node = dlab.Node()
    backend(node)
    node.on("init", lambda msg: gateway(node, breaker))
    node.run()


if __name__ == "__main__":
    main()
