# shellcheck shell=bash disable=SC2034,SC2181
# What the shell tests share, as harness.py does for Python. Sourcing it enters the empty folder $work, sets an empty
# home folder, and removes the user's settings from the environment. A script ends with `finish`.
set -u
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
build=$(cd "$root" && realpath -m "${BUILD:-build}")
work=$(realpath "$(mktemp -d)") && cd "$work" && mkdir tmp .home || exit 2
remove_work() { chmod -R u+w "$work"; rm -rf "$work"; }
trap remove_work EXIT

for name in "${!DLAB_@}"; do
	[[ $name =~ ^DLAB_(SOAK|HISTORIES|BASE_IMAGE)$ ]] || unset "$name"
done
user_home=${HOME:-$work/.home}
export GOCACHE=${GOCACHE:-${XDG_CACHE_HOME:-$user_home/.cache}/go-build}
export DOCKER_CONFIG=${DOCKER_CONFIG:-$user_home/.docker}
unset CLASSROOM COLORFGBG COLUMNS LINES NO_COLOR PAGER EDITOR VISUAL PYTHONPATH XDG_{CACHE,CONFIG,DATA,STATE}_HOME
export HOME=$work/.home TMPDIR=$work/tmp LC_ALL=C.UTF-8 TERM=dumb

passed=0 failed=0 skipped=0
ok() { # NAME COMMAND...: a check, which passes if the command succeeds
	local name=$1
	shift
	if "$@"; then
		passed=$((passed + 1))
	else
		failed=$((failed + 1))
		echo "FAILED $name"
		return 1
	fi
}
holds() { # as ok, but the command's output goes to $output, and is shown only after a failure
	output=$("${@:2}" 2>&1)
	ok "$1" [ $? = 0 ] || show_output
}
expect() { # STATUS PATTERN COMMAND...: a check of the exit status, and of the output against an extended regex
	output=$("${@:3}" 2>&1 </dev/null)
	local status=$?
	[ "$status" = "$1" ] && grep -Eq -e "$2" <<<"$output"
	ok "${*:3}: expected status $1 and /$2/, got $status and" [ $? = 0 ] || show_output
}
same_as_golden() { # FILE PATH: a check against tests/golden/PATH; with GOLDEN=write, the file replaces that one
	[ "${GOLDEN:-}" != write ] || cp "$1" "$root/tests/golden/$2"
	ok "golden $2: it differs. If that is intended, run \`make golden\`" diff -u "$root/tests/golden/$2" "$1"
}
show_output() { tail -n 20 <<<"$output" | sed 's/^/    /'; }
skip() { # NAME REASON
	skipped=$((skipped + 1))
	echo "skipped $1: $2"
}
installed() { # PROGRAM: if it is not, that counts as a skip
	command -v "$1" >/dev/null && return
	skip "the checks with $1" 'it is not installed'
	return 1
}
finish() {
	((passed + failed + skipped)) || ok 'no check ran' false
	echo "$passed passed, $failed failed$( ((skipped)) && echo ", $skipped skipped")"
	exit $((failed > 0))
}
eventually() { # COMMAND...: repeats it until it succeeds, for at most $WAIT_S seconds
	local end=$((SECONDS + ${WAIT_S:-120})) pause_ms=10 pause
	[ -z "${LATE_S:-}" ] || sleep "$LATE_S"
	until "$@"; do
		((SECONDS < end)) || return 1
		printf -v pause '0.%03d' $pause_ms
		sleep "$pause"
		((pause_ms > 130)) || pause_ms=$((pause_ms * 3 / 2))
	done
}
processes_with() { # cwd|exe PATH: prints the ids of the processes with that working directory or program
	find /proc/[0-9]*/"$1" -maxdepth 0 -lname "$2" 2>/dev/null | cut -d/ -f3
}

# Conditions
exits() { # STATUS COMMAND...: its output goes to the file `out`
	"${@:2}" >out 2>&1 </dev/null
	[ $? = "$1" ]
}
has() { grep -qF -- "$1" "${2:-out}"; } # TEXT [FILE]
hasnt() { no_match -F -- "$1" "${2:-out}"; }
no_match() { grep -q "$@"; [ $? = 1 ]; } # unlike `! grep`, false for a missing file or an invalid pattern
