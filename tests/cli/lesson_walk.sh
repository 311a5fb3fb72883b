#!/usr/bin/env bash
# A learner completes echo and broadcast without leaving the dashboard, at 120x35 and at 80x24.
#   tests/cli/lesson_walk.sh [BUILD]
# The editor saves the C references, and a course leaves out the costly storm of broadcast. With DLAB_SOAK=1, the labs
# are whole, and the editor applies each part's Python patch.
# shellcheck source=tests/cli/tally.bash
source "$(dirname "$0")/tally.bash"
# shellcheck source=tests/cli/terminal.bash
source "$root/tests/cli/terminal.bash"
# shellcheck source=tests/cli/lesson.bash
source "$root/tests/cli/lesson.bash"
WAIT_S=600
mkdir course
printf '%s\n' 'course: 1' 'assignment: echo' 'assignment: sockets' 'assignment: broadcast' \
	'parts: spread partition loss few soon' > course/course.txt
language=c labs=(--course course)
[ "${DLAB_SOAK:-}" = 1 ] && language=python labs=(--main-path)

# A part may have passed before its patch, and that result stays on the screen until the save is noticed.
# shellcheck disable=SC2317
has_rerun() { [ "$(passes_of "$size" "$1" %)" -gt "$2" ]; }

solve() { # LAB PART NUMBER
	if [ $language = python ]; then
		edit "patch -s -p1 < $root/solutions/$1/walk/$3-$2.patch; echo patched; read -r key"
		step "$1 $2: the editor has the terminal" shows patched
		passes=$(passes_of "$size" "$1" %)
		keys Enter
		step "$1 $2: the save reruns the tests" looks has_rerun "$1" "$passes"
	elif [ "$3" = 1 ]; then
		edit "cp $root/solutions/$1/c/$1.c \"\$1\""
	else
		keys t
	fi
}

complete_lab() { # LAB PART...
	local lab=$1 number=0 part
	shift
	step "$lab opens" shows "$lab, part $1"
	keys t; step "$lab: the starter fails" shows 'did not pass'
	for part; do
		step "$lab $part is the current part" shows "$lab, part $part ($((++number)) of $#)"
		solve "$lab" "$part" $number
		step "$lab $part passes" shows "Part \"$part\" of $lab passed."
		[ $number -lt $# ] || step "$lab has all its points" shows '100 of 100 points'
		keys n
	done
	step "the main path continues after $lab" shows 'sockets, part'
}

for size in 120x35 80x24; do
	"$dlab" new $size --lang $language "${labs[@]}" > /dev/null || exit 2
	open_workspace "${size%x*}" "${size#*x}" $size
	complete_lab echo answer odd line
	keys H; step 'H shows the roadmap' shows 'Next: sockets'
	keys ':lesson broadcast' Enter
	complete_lab broadcast spread through few soon
	keys Q; step 'Q quits' shows 'left=0'
done
finish
