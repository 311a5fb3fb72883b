#!/usr/bin/env bash
# Every scene in a real terminal, with a teacher who presses keys by chance: other views, kills, cuts, forks, words that mean
# nothing, all at the wrong time. Whatever that did, PgDn must lead to the end of the scene, and Q out of it.
#   TEACHERS=N FIRST=1 tests/hostile/scenes.sh [BUILD] [SCENE...]
source "$(dirname "$0")/../cli/tally.bash"
source "$root/tests/cli/terminal.bash"

pressed=(1 2 3 4 5 6 7 K K s I V R 0 0 p Space . j k Left Right Up Down '<' '>' Tab Enter Enter Escape a z B M b '?' g G F NPage NPage PPage
	'+' - ':' '/' f c d m t x w y h l n N)
words=('kill n1' 'goto 0' 'heal' 'cut n1 | n2' 'cutt' 'late * > * 500ms' 'node=n1' 'zzz' 'n1 read' 'bridge' 'fork')

unruly_hour() { # SEED: what the teacher does before giving in
	RANDOM=$1
	local i
	for ((i = 0; i < 60; i++)); do
		if ((RANDOM % 12 == 0)); then
			keys ':' && keys -l "${words[RANDOM % ${#words[@]}]}" && keys Enter
		else
			keys "${pressed[RANDOM % ${#pressed[@]}]}"
		fi
		((RANDOM % 3)) || looks true # so that the keys do not all arrive together
	done
	keys Escape Escape '>' '>' '>' '>'
}
reaches_the_end() { # or the teacher has left the dashboard with its own keys; otherwise it presses PgDn
	has 'The end.' shown && return
	has 'r lets you try again.' shown && return # the end of a puzzle's solution
	has 'Enter quits, Esc cancels' shown && keys Escape
	has 'prompt>' shown && hasnt_now 'dashboard was killed by signal' && return
	keys NPage
	return 1
}

scenes=("${@:2}")
[ ${#scenes[@]} -gt 0 ] || mapfile -t scenes < <("$build/dlab" demo | awk '/^  [a-z]/ { print $1 }')
for scene in "${scenes[@]}"; do
	for ((seed = ${FIRST:-1}; seed < ${FIRST:-1} + ${TEACHERS:-1}; seed++)); do
		start $((60 + seed % 3 * 40)) $((20 + seed % 4 * 8)) "${build@Q}/dlab demo $scene --seed $seed"
		shows '1 of' > /dev/null
		unruly_hour "$seed"
		ok "$scene, teacher $seed: PgDn leads to the end" looks reaches_the_end
		keys Escape Q Enter
		ok "$scene, teacher $seed: Q leaves" shows 'prompt>'
	done
done
close_terminal
ok "no node is left" eventually nobody
finish
