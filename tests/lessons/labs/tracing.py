from lesson_kit import Break, edit, wrong

SENDS_SERVER_SPAN = edit(("self.inject(span.context, body)", "self.inject(job.span.context, body)"))

BREAKS = [
    Break("context", wrong("global_context"), "context-propagate", fails="a call belongs to the trace of its cause"),
    Break("span", SENDS_SERVER_SPAN, "span-tree", fails="every attempt has its own span ID"),
    Break("retry", wrong("retry_loses_context"), "retry-lost", fails="a call belongs to the trace of its cause"),
    Break("sample", wrong("drops_unsampled_context"), "sample-inherit", fails="every call carries a valid traceparent"),
    Break("path", wrong("trusts_remote_clocks"), "path-steps", passes="1 of 1 tests passed"),
    Break("path", wrong("trusts_remote_clocks"), "path-skew", fails="Critical path"),
]
