#!/usr/bin/env bash
# `dlab check`: the histories of stage 3 keep what they are named after, and nothing stronger; what others have published
# gets the verdict that was published; what is no history is refused with a sentence.
#   tests/cli/check.sh [BUILD]
source "$(dirname "$0")/tally.bash"

histories="$root/stages/03-partition-replication/histories"
marks() { # FILE [OPTIONS]: a mark for each level, the strongest first
	./dlab check "$@" | grep -oE '^  [^ ]+ ' | tr -d ' \n'
}
is() { [ "$("${@:2}")" = "$1" ]; }

ok linearizable is ✓✓✓✓✓ marks "$histories/linearizable.jsonl"
ok sequential is ✗✓✓✓✓ marks "$histories/sequential.jsonl"
ok 'causal, and no end' is '✗✗✓✓?' marks "$histories/causal.jsonl"
ok session is ✗✗✗✓✓ marks "$histories/session.jsonl" --model kv
ok eventual is ✗✗✗✗✓ marks "$histories/eventual.jsonl"

ok 'as the guide names it, from anywhere' exits 0 env DLAB_HOME="$root" ./dlab check stages/03-partition-replication/histories/causal.jsonl
ok 'a promise that is kept' exits 0 ./dlab check "$histories/sequential.jsonl" -c sequential
ok 'a promise that is broken' exits 1 ./dlab check "$histories/sequential.jsonl" -c linearizable
ok 'names who, and where' grep -qE 'lines 5, 6 +[a-z].* reads 1' out
ok 'through a pipe, as a list' exits 0 bash -c '{ echo "["; sed "s/$/,/" "$1"; echo "]"; } | ./dlab check - -c linearizable' - \
	"$histories/linearizable.jsonl"

ev() { printf '{"process":%s,"type":"%s","f":"%s","value":%s}\n' "$@"; }
{ ev 1 invoke append 1; ev 2 invoke read null; ev 2 ok read '[1]'; ev 1 ok append 1; } > list
{ ev 1 invoke enqueue 1; ev 1 ok enqueue 1; ev 2 invoke dequeue null; ev 2 ok dequeue null; } > queue
{ ev 1 invoke acquire null; ev 1 ok acquire null; ev 2 invoke acquire null; ev 2 ok acquire null; } > lock
{ ev 1 invoke add 2; ev 1 info add 2; ev 2 invoke read null; ev 2 ok read 2; ev 2 invoke read null; ev 2 ok read 0; } > counter
{ ev 1 invoke cas '[null,2]'; ev 2 invoke read null; ev 2 ok read 2; ev 3 invoke read null; ev 3 ok read 2; } > cut
ok 'a history that ends before an answer' is ✓✓✓✓✓ marks cut
ok 'a list' exits 0 ./dlab check list -m list -c linearizable
ok 'a queue that has lost something' exits 1 ./dlab check queue -m queue -c linearizable
ok 'a lock that two have' exits 1 ./dlab check lock -m lock -c linearizable
ok 'a counter that goes back' exits 1 ./dlab check counter -m counter -c linearizable
ok 'what cannot be judged is not passed' exits 1 ./dlab check counter -m counter -c causal

ok 'no such file' exits 3 ./dlab check nowhere.jsonl
ok 'no such level' exits 2 ./dlab check list -c strong
ok 'tells the levels' has 'linearizable, sequential, causal, session, eventual'
ok 'another object' exits 2 ./dlab check list -m register
ok 'tells its operations, and the line' has 'line 1: expected an operation of the register model (read, write, cas) in "f", found append'
echo '{"process":1,"type":"ok","f":"read","value":1}' > early
ok 'an end without a beginning' exits 2 ./dlab check early
echo 'no history' > words
ok 'words' exits 2 ./dlab check words
: > empty
ok 'an empty file' exits 2 ./dlab check empty

# Histories of Maelstrom's lin-kv, with what Knossos said of them.
[ -f "${DLAB_HISTORIES:-.}/verdicts.tsv" ] || { skip 'published histories' 'DLAB_HISTORIES names none'; finish; }
while IFS=$'\t' read -r run valid _; do
	[ "$valid" = true ] && want=0 || want=1
	ok "$run is $valid" exits $want ./dlab check "$DLAB_HISTORIES/$run/history.edn" --model kv --consistency linearizable
done < <(grep ^lin-kv/ "$DLAB_HISTORIES/verdicts.tsv")
finish
