#!/usr/bin/env bash
# "kill ... at every step" leaves out no step, and no turn of one.
#   tests/cli/steps.sh [BUILD]     GOLDEN=write: rewrites tests/golden/steps-*.txt
source "$(dirname "$0")/tally.bash"

for test in participant coordinator-back; do
	ok "$test" ./dlab test two-phase-commit -t $test -- "$python" "$root/solutions/two-phase-commit/python/two_phase_commit.py" > out
	./dlab export two-phase-commit/$test --as json | python3 "$root/tests/labs/steps.py" transfer > steps-$test.txt
	same_as_golden steps-$test.txt steps-$test.txt
done
finish
