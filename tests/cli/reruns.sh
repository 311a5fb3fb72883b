#!/usr/bin/env bash
# A grader that breaks in a rerun costs only what that rerun adds. The tests are the optional ones of lab_tally.c.
#   tests/cli/reruns.sh [BUILD]
source "$(dirname "$0")/tally.bash"
ulimit -c 0
export DLAB_CONFIRM=0

fails() { # TEST: with its verdict, and a report
	rm -f report.json
	ok "$1: status 1" exits 1 timeout 600 ./dlab test tally -t "$1" -j 1 -v --json report.json \
		-- "$python" -S "$node" once
	ok "$1: the verdict" has 'every node has every number'
	ok "$1: the report" has '"every node has every number"' report.json
}
loses_search() { # TEST REASON
	fails "$1"
	ok "$1: the warning" has "looks for the faults that it needs broke off: its process $2"
	ok "$1: no faults are named" hasnt depends_on report.json
}

for test in broken-empty-set broken-empty-choice broken-no-target broken-no-victim; do
	fails $test
	ok "$test: no rerun breaks" hasnt 'broke off'
	ok "$test: the search goes on" has 'the failure depends on'
done

loses_search broken-crash 'was killed by signal 11'
if [ -n "${DLAB_SOAK:-}" ]; then # it takes 15 s of processor time; test_bounded_call.c has a short form
	loses_search broken-spin 'made no progress'
fi

# Only a node with an SDK is rerun for its source lines.
cat > forgetful.py <<EOF
import sys
sys.path.insert(0, "$root/core/sdk/python")
import dlab
node = dlab.Node()
node.on("add", lambda msg: node.reply(msg, {"type": "add_ok"}))
node.on("read", lambda msg: node.reply(msg, {"type": "read_ok", "values": []}))
node.run()
EOF
node=forgetful.py
loses_search broken-every-rerun 'was killed by signal 6'
ok 'each rerun has its own process' has 'looks for source lines broke off'
loses_search broken-abort 'was killed by signal 6'
ok 'the other reruns add their part' has 'forgetful.py:'

ok 'no node is left' eventually nobody
finish
