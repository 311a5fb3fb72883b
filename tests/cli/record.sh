#!/usr/bin/env bash
# `dlab demo --record`, and the mechanism that each of five demos puts on an 80x24 screen.
#   tests/cli/record.sh [BUILD]
# shellcheck source=tests/cli/tally.bash
source "$(dirname "$0")/tally.bash"

demo() { # EXPECTED-STATUS ARGUMENTS...
	local expected=$1
	shift
	LC_ALL=C "$build/dlab" demo "$@" > out 2> errors < /dev/null
	ok "dlab demo $* exits with $expected" [ $? = "$expected" ]
}
displays() { # DEMO PATTERN...
	local name=$1 pattern
	shift
	demo 0 "$name" --record - --size 80x24
	for pattern in "$@"; do
		ok "$name displays $pattern" grep -qE -- "$pattern" out
	done
}

displays raft-election '=+-* +[0-9]+ms' 'request_vote [v<>^]' '\* leader'
displays broadcast 'has 17 \+' 'gossip 17 -*x'
displays resharding 'grape: n4 ' 'grape: n4>n3' ' cherry: n3' 'n4 left'
displays dht 'XOR distance to 1101' 'n8 1110 +3 store via n7'
displays lost-replica 'new: from n2' 'n4 stale'
displays traitor 'n1 ! Byzantine' 'add 5 as #2' 'n2 \* primary'

printf '%s\n' 'scenario: 1' 'lab: echo' 'nodes: 1' 'caption: <b>' 'view: network' 'n1 echo echo=hi' > own.scenario
demo 0 own.scenario --record own.svg
ok "an animation is valid SVG" python3 "$root/tests/cli/check_export.py" svg own.svg
echo 'expect error' >> own.scenario
cp own.svg before.svg
demo 1 own.scenario --record own.svg
ok "a failed demo names the line" has 'own.scenario:7:' errors
ok "and keeps the earlier file" cmp own.svg before.svg
sed -i 's/view: network/view: graph/' own.scenario
demo 2 own.scenario --record -
ok "an unknown view" has 'own.scenario:5: there is no view "graph"' errors
demo 2 traitor --record - --fabric proc
demo 2 traitor --record - --size 10x10
demo 2 --record -

finish
