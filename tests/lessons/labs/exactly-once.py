from lesson_kit import Break, wrong

BREAKS = [
    Break("count", wrong("key_for_every_try"), "lost-answers", fails="no add is applied twice"),
    Break("lives", wrong("value_then_keys"), "crash-steps", fails="had been applied twice"),
    Break("lives", wrong("keys_then_value"), "crash-steps", fails="were missing"),
    Break("retries", wrong("no_jitter"), "outage", fails="seen 100.0 %"),
    Break("forget", wrong("forgets_too_early"), "lost-answers", fails="no add is applied twice"),
]
