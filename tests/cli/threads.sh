#!/usr/bin/env bash
# Nodes with threads and clocks of their own, on sim: judged, repeated, forked and shrunk as any other. usage: threads.sh [BUILD]
# shellcheck source=tests/cli/tally.bash
. "$(dirname "$0")/tally.bash"
free="$root/tests/nodes/threads.py"

repeats() { # TEST: it passes, and twice the same seed is twice the same trace
	./dlab test tally -t "$1" --seed "${2:-1}" --check-determinism -- "$python" "$free" >out 2>&1 && has '1 of 1 tests passed'
}
for test in calm cut faults; do
	ok "the same seed, the same run: $test" repeats $test
done
./dlab test tally -t kills --check-determinism -- "$python" "$free" >out 2>&1
ok "killed and started again: what it forgot is missed, each time" grep -q 'every node has every number' out
ok "with another seed" repeats faults 2

cp "$free" boxed.py
./dlab test tally -t faults --box --check-determinism -- "$python" boxed.py >out 2>&1
ok "in a box, too" has '1 of 1 tests passed'
./dlab test tally -t calm --box -- "$python" boxed.py children >out 2>&1
ok "there its children have other numbers, and are still its own" has '1 of 1 tests passed'

./dlab test tally -t cut --seed 3 -- "$python" "$free" >/dev/null
run=.dlab/runs/tally.cut.sim.3.db
echo 'kill n2' | ./dlab run --from "$run" --at 0.5 --store fork.db >out 2>errors
ok "a fork" [ $? = 0 ]
early() { ./dlab replay --raw "$1" | awk '$2 < 500'; }
early "$run" >original
early fork.db >forked
ok "it is the same up to there" cmp original forked
ok "and that is something" [ "$(wc -l <original)" -gt 30 ]

./dlab test tally -t cut --seed 4 -- "$python" "$free" once >out 2>&1
ok "a wrong node fails" has 'rule      every node has every number'
./dlab shrink tally/cut >out 2>&1
ok "its run is made smaller" has 'Leaving out any one of these'

finds() { # MISTAKE SEEDS COMMAND...
	./dlab test tally -t calm --seeds "$2" -- "${@:3}" >out 2>&1
	ok "$1 is found" grep -Eq 'rule +(every node has every number|a node answers read)' out
	ok "what to do next is said" has 'simplify  dlab shrink '
	./dlab shrink tally/calm >out 2>&1
	ok "the verdict names the two threads" [ "$(grep -Ec "^  (first|then ) n[123]'s thread [0-9]+ called [a-z]" out)" = 2 ]
}
finds "a missing lock" 10 "$python" "$free" race
ok "and what they wrote" grep -Eq "^  first .* called write" out
cc -O2 -pthread -o rare "$root/tests/nodes/rare_races.c"
finds "one that real time hides" 3 ./rare missing
ok "both were drawing a tag" [ "$(grep -c "called getrandom()" out)" = 2 ]
finds "a deadlock of two locks" 3 ./rare crossed
./dlab test tally -t calm --seeds 10 -- ./rare none >out 2>&1
ok "with its locks in order, that node passes" has '1 of 1 tests passed'

if installed go; then
	go build -o raft "$root/tests/nodes/raft.go"
	./dlab test raft -t elect-one --seeds 40 -- ./raft >out 2>&1
	ok "Rafts that seed their chance with the clock draw different time-outs" has '1 of 1 tests passed'
fi

./dlab test tally -t calm -- "$python" "$free" crunch >out 2>&1
ok "what may not repeat is said" grep -q 'warning' out
./dlab replay --raw .dlab/runs/tally.calm.sim.1.db >out
ok "and why" grep -q 'lint n1 computed or polled memory for over 1 s without a system call, so this run may not be reproducible' out

finish
