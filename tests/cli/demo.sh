#!/usr/bin/env bash
# Every demo on sim: it must come to its end whatever the seed, with true captions; and the speaker's notes.
#   DEMO_SEEDS=N tests/cli/demo.sh [BUILD]
source "$(dirname "$0")/tally.bash"
dlab="$build/dlab"

# unruly_teacher SEED: kills, cuts, heals and mistypes at every gate, and then goes on
unruly_teacher() {
	RANDOM=$1
	local gate a b acts
	for ((gate = 0; gate < 100; gate++)); do
		for ((acts = gate < 14 ? RANDOM % 4 : 0; acts > 0; acts--)); do
			a=$((RANDOM % 3 + 1)) b=$((RANDOM % 3 + 1))
			case $((RANDOM % 9)) in
			0) echo "kill n$a" ;; 1) echo "kill n$a,n$b" ;; 2) echo "start n$a" ;; 3) echo "cut n$a | n$((a % 3 + 1))" ;; 4) echo heal ;;
			5) echo "pause n$a" ;; 6) echo "resume n$a" ;; 7) echo "late * > n$a 300ms" ;; 8) echo "cutt everything" ;;
			esac
		done
		echo
	done
}

for demo in $("$dlab" demo | awk '/^  [a-z]/ { print $1 }'); do
	[ -d "$root/stages/08-real-world/case-studies/$demo" ] || # test_case_studies.py checks those
		grep -qs '^story: ' "$root"/stages/*/*/"$demo".scenario || # and test_real_bugs.py those
		ok "$demo: each caption's conditions hold when it appears" timeout 120 "$dlab" demo "$demo" --check > out
	for ((seed = 2; seed <= ${DEMO_SEEDS:-1}; seed++)); do # test_demo_pace.py has seed 1
		timeout 120 "$dlab" demo "$demo" --plain --seed "$seed" > out 2> errors < /dev/null
		ok "$demo, seed $seed, ends well" [ $? = 0 ] || tail -n 12 out errors
		ok "$demo, seed $seed, says so" has 'The end.'
		ok "$demo, seed $seed, leaves no name open" bash -c "! grep -E '^[0-9]+ of|^>' out | grep -q '[$]'"
	done
	for ((seed = 1; seed <= ${DEMO_SEEDS:-0} / 10; seed++)); do
		unruly_teacher "$seed" | timeout 120 "$dlab" demo "$demo" --plain --seed "$seed" > out 2> errors
		ok "$demo, an unruly teacher, seed $seed: it goes on" [ "${PIPESTATUS[1]}" = 0 ] || tail -n 12 out errors
		ok "$demo, seed $seed: to its end" has 'The end.'
	done
	"$dlab" completion bash > out
	ok "$demo is completed" grep -qE "'demo'\).*[' ]$demo[' ]" out
	"$dlab" demo --notes "$demo" > notes 2> errors
	ok "$demo has a note for each step" [ "$(grep -cE '^[0-9]+\. ' notes)" = "$(grep -cE '^   .' notes)" ]
done
"$dlab" demo --plain split-brain > out 2>&1 < /dev/null
ok "two leaders" has 'Two leaders:'
sed '/The client retries/q' out > before-retry
ok "only one of the two requests is committed" bash -c \
	'! grep -q "apply.*banana" before-retry && grep -q "apply.*cherry" before-retry'
"$dlab" demo --plain figure-8 > out 2>&1 < /dev/null
ok "figure 8: the wrong node applies x and then y at the same index" bash -c \
	'[ "$(grep -E "apply .*command=\"[xy]\"" out | grep -oE "index=[0-9]+" | sort -u | wc -l)" = 1 ] && grep -q "apply.*\"x\"" out && grep -q "apply.*\"y\"" out'
"$dlab" demo --plain figure-8-right > out 2>&1 < /dev/null
ok "figure 8: the right node never applies x" bash -c '! grep -q "apply.*\"x\"" out && grep -q "apply.*\"y\"" out'
# looked PID N: the demo has looked at the file N more times, or is over; each look ends with a wait
looked() {
	local waits until=
	while waits=$(awk '$1 == "State:" && $2 == "Z" { exit } /^voluntary/ { print $2 }' "/proc/$1/status") && [ -n "$waits" ]; do
		until=${until:-$((waits + $2))}
		[ "$waits" -lt "$until" ] || return
	done
} 2> /dev/null
# held PID: stops the run behind a demo a few times, as a busy machine would
held() {
	local run
	until read -r run _ < "/proc/$1/task/$1/children"; do kill -0 "$1" || return; done 2> /dev/null
	for _ in 1 2 3; do kill -STOP "$run"; looked "$1" 200; kill -CONT "$run"; looked "$1" 50; done 2> /dev/null
}
"$dlab" demo --plain figure-8-right --seed 3 > free < /dev/null
"$dlab" demo --plain figure-8-right --seed 3 > out < /dev/null &
held $!
ok "a scene that was held up ends well" wait $!
ok "and is the same scene" cmp free out
# checks LINE...: an echo demo with these lines after its first request
checks() {
	printf '%s\n' 'scenario: 1' 'lab: echo' 'nodes: 1' 'caption: One.' 'send n1 echo echo=hi' "$@" > own.scenario
	"$dlab" demo own.scenario --check > out 2> errors
}
ok "a wait checks the next caption" checks 'wait reply hi' 'wait 50ms' 'caption: Two.'
ok "an expectation sees the previous step's reply" checks 'go 50' 'caption: Two.' 'expect reply hi'
checks 'wait reply' 'go 50' 'caption: Two.' 'kill n1'
ok "time that passes after a wait leaves the caption unchecked" has 'own.scenario:9: nothing checks caption 2' errors
checks 'go 50' 'caption: Two.' 'expect reply' 'caption: Three.' 'kill n1'
ok "a caption does not inherit the conditions of the one before" has 'nothing checks caption 3' errors
checks 'go 50' 'caption: n1 is down.' 'expect not up n1' 'kill n1'
ok "a caption that comes too early fails the check" [ $? = 1 ]
ok "which names the line" has 'own.scenario:8: `expect not up n1` does not hold when caption 2 appears' errors
"$dlab" demo own.scenario --plain > out 2> errors < /dev/null
ok "and the class is not told so as a fact" has 'Normally: n1 is down.'
# stays_blocked NODE: n2 is in doubt about one transfer, while NODE is asked for another that cannot commit
stays_blocked() {
	printf '%s\n' 'scenario: 1' 'lab: two-phase-commit' 'node: tests/nodes/demos/two-phase-commit.py' 'nodes: 3' \
		'caption: One.' 'cut n2,n3 > n1' 'send n1 transfer from=0 to=1 amount=50' 'wait board n2,n3 prepared' \
		'kill n1' 'start n1' 'go 100' "send $1 transfer from=2 to=3 amount=99999" 'go 2000' \
		'caption: Two.' 'expect picture n2 BLOCKED' > own.scenario
	"$dlab" demo own.scenario --check > out 2> errors
}
ok "another transfer's outcome does not hide that a participant is blocked" stays_blocked n1
ok "nor does a transfer that is sent to the participant" stays_blocked n2
echo 'not a run' > bad.db
"$dlab" demo bad.db > out 2> errors
ok "a damaged recording is refused" has 'bad.db' errors
"$dlab" demo --plain nosuch > out 2> errors; ok "no such demo" has 'there is no demo "nosuch"' errors
"$dlab" demo --notes > out 2> errors; ok "no demo runs" has 'no demo is running'
ok "no node is left" eventually nobody
finish
