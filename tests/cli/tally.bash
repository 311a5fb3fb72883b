# shellcheck shell=bash disable=SC2034
# The harness, and ./dlab, which also has the test lab "tally". The first argument of the script is the build folder.
[ -z "${1:-}" ] || BUILD=$(realpath "$1")
# shellcheck source=tests/harness.bash
source "$(dirname "${BASH_SOURCE[0]}")/../harness.bash"
node="$root/tests/nodes/tally.py"
python=$(python3 -c 'import sys; print(sys.executable)')
cp "$build/tests/cli/dlab" . || exit 2
export DLAB_HOME=$root # the copy would otherwise use the files of an installed dlab

nodes_here() { # python3 processes that stand in this folder
	local pid
	for pid in $(processes_with cwd "$work"); do
		[ "$(cat "/proc/$pid/comm")" = python3 ] && return 0
	done 2>/dev/null
	return 1
}
nobody() { ! nodes_here; }
