#!/usr/bin/env bash
# Nodes that poll instead of blocking finish on sim, and their runs are reproducible. usage: polling.sh [BUILD]
# shellcheck disable=SC2317 source=tests/cli/tally.bash
. "$(dirname "$0")/tally.bash"

if ! ./dlab warp -- true; then
	skip all 'there is no virtual time here'
	finish
fi

passes() { # OPTION... -- COMMAND...; the timeout only guards against a hang
	timeout 200 ./dlab test echo -t three-nodes "$@" >out 2>&1 || { cat out; return 1; }
	./dlab replay --raw .dlab/runs/echo.three-nodes.sim.1.db >out
}
reproduces() { passes --check-determinism -- "$@" && hasnt 'may not be reproducible'; }

styles=(select nonblocking clock)
[ "${DLAB_SOAK:-}" = 1 ] && styles+=(short-timeout poll epoll fionread sleep-zero yield)
for style in "${styles[@]}"; do
	ok "Python polls with $style" reproduces "$python" "$root/tests/nodes/polling.py" "$style"
done

# Whether these loops repeat their state exactly depends on the Python version, so only the verdict is checked.
styles=(deque)
[ "${DLAB_SOAK:-}" = 1 ] && styles+=(counting queue-empty queue-nowait)
for style in "${styles[@]}"; do
	ok "Python polls memory: $style" passes -- "$python" "$root/tests/nodes/polling.py" "$style"
	[ "$style" = counting ] && ok "a loop that counts its iterations is reported" has 'polled memory'
done

printf '%s\n' 'kill n1' 'start n1' 'pause n1' 'go 20000' 'resume n1' 'go 100' 'n1 echo echo=back' |
	timeout 200 ./dlab run echo -n 1 -f sim -- "$python" "$root/tests/nodes/polling.py" select >out 2>&1
ok "a pause does not use up the time to answer init" has 'echo_ok'

if installed go; then
	go build -o polling "$root/tests/nodes/polling.go"
	ok "Go polls a channel" reproduces ./polling
	[ "${DLAB_SOAK:-}" = 1 ] && ok "Go polls a channel and the clock" reproduces ./polling clock
fi

finish
