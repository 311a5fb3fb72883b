from lesson_kit import Break, Figure, Label, edit, share_client_lane, wrong

NO_CAP = edit(("upstream.budget.add(1)", "upstream.budget.units += 1"))
STAYS_HALF_OPEN = edit(("elif self.failures >= FAILURE_THRESHOLD:",
                        "elif self.failures >= FAILURE_THRESHOLD and not is_probe:"))
NO_BUDGET = (" and call.upstream.budget.take()", "")
NO_BREAKER = ("elif not breaker.allows(self.node.now()):", "elif False:")
NO_BULKHEAD = ("return upstream.in_progress < SLOTS", "return True")
NO_SHEDDING = ("return takes_ms > timeout_ms", "return False")

BREAKS = [
    Break("deadline", wrong("ignores_deadline"), "deadline-expire", fails="no attempt after the call's deadline"),
    Break("retry", NO_CAP, "retry-budget", fails="retries in 40 calls 23"),
    Break("breaker", STAYS_HALF_OPEN, "breaker-recover", fails="circuit open"),
    Break("limit", wrong("leaks_slots"), "limit-bulkhead", fails="admitted of 24 concurrent calls: at least 8"),
    Break("overload", edit(NO_BUDGET, NO_BREAKER, NO_BULKHEAD), "overload-recovery",
          fails="successes of 40 calls after the pause 40"),
    Break("overload", edit(NO_SHEDDING), "overload-recovery", passes="successes of 40 calls after the pause 40"),
    Break("overload", edit(NO_BUDGET, NO_BREAKER, NO_BULKHEAD, NO_SHEDDING), "overload-recovery",
          fails="successes of 40 calls after the pause 0"),
]

CALL = 1050  # arrives after the pause has ended


def one_call():
    requests, attempts, backlog = set(), [], set()

    def with_queue(words):
        return Label(f"{words}; queue\N{NO-BREAK SPACE}{len(backlog)}", gauge=len(backlog))

    def label(e):
        client = e.src if e.kind == "call" else e.dst
        share_client_lane(e)
        if e.kind == "send" and e.type == "work":
            backlog.add(e.body["msg_id"])
        if e.kind == "send" and e.src == "n2":
            backlog.discard(e.body.get("in_reply_to"))
        if e.kind in ("pause", "resume"):
            return with_queue(f"{e.src} {e.kind}s")
        if e.kind == "call" and e.body.get("id") == CALL:
            requests.add((client, e.body["msg_id"]))
            return "one of many calls"
        if e.kind == "recv" and e.body.get("id") == CALL and e.type == "work":
            attempts.append(e.body["msg_id"])
            return with_queue(f"attempt {len(attempts)}")
        if e.kind == "recv" and e.body.get("id") == CALL:
            return with_queue(f"!attempt {attempts.index(e.body['in_reply_to']) + 1} is done, too late")
        if e.kind == "reply" and (client, e.body["in_reply_to"]) in requests:
            return with_queue("!the call fails")
        return None
    return label


FIGURES = [Figure("retry-storm", wrong("retry_storm"), "overload-recovery", one_call(),
                  legend="The bars show n2's queue: the attempts of all calls that it has yet to answer. "
                         "Retries keep it growing after the pause.")]
