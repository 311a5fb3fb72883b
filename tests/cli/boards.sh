#!/usr/bin/env bash
# Cluster's first picture and the board of every lab, as its first test leaves them: a run on sim is the same each time.
#   GOLDEN=write tests/cli/boards.sh [BUILD]     writes tests/golden/boards/.
source "$(dirname "$0")/tally.bash"
# Where the first test is too small to fill a board.
declare -A fuller=([mapreduce]=one-count [pbft]=phases-one [quorum]=enough-two [two-phase-commit]=calm-one
	[dag]=cache-reuse [zab]=broadcast-basic [reconcile]=level-scale
	[raft]=elect-one [raft-kv]=map-basic [shard]=hash-four [tendermint]=round-silent [hotstuff]=pacemaker-silent)
for node in "$root"/solutions/*/python/*.py; do
	lab=$(basename "$(dirname "$(dirname "$node")")")
	test=$("$build/dlab" list "$lab" | grep -oPm1 '^  -  \K[a-z0-9-]+')
	test=${fuller[$lab]:-$test}
	"$build/dlab" test "$lab" -t "$test" --fabric sim -- "$python" "$node" > out 2>&1
	run=.dlab/runs/$lab.$test.sim.1.db
	"$build/dlab" open "$run" --view cluster --keys G --size 100x30 --still "$lab.txt"
	"$build/dlab" open "$run" --view cluster --keys $'G:table\n' --size 100x30 --still board
	cmp -s <(head -n 26 "$lab.txt") <(head -n 26 board) || head -n 26 board >> "$lab.txt"
	# A socket server's virtual time depends on the system calls that its interpreter makes.
	[ "$lab" != sockets ] || sed -i -E '/ seed /s/[0-9.]+ s /TIME /; /┬/,+1d' "$lab.txt"
	same_as_golden "$lab.txt" "boards/$lab.txt"
done
ok "there are many" [ "$passed" -gt 12 ]
finish
