# shellcheck shell=bash disable=SC2034,SC2154
# For the tests of the lesson screen, which source it after tally.bash and terminal.bash.
dlab=$build/dlab
PATH="$(dirname "$python"):$PATH"
export DLAB_NO_SHRINK=1 EDITOR="sh $work/editor" SHELL=/bin/sh

edit() { # COMMAND: presses e. The editor runs the command, with the file in $1.
	printf '%s\n' "case \$1 in +*) shift ;; esac" "$1" > "$work/editor.new" && mv "$work/editor.new" "$work/editor"
	keys e
}
open_workspace() { # WIDTH HEIGHT FOLDER [VARIABLE=VALUE...]
	start "$1" "$2" "cd $3; ${*:4} ${dlab@Q}; echo left=\$?"
}
passes_of() { # FOLDER LAB TEST: prints how often it has passed; % is every test
	"$python" - "$@" <<'END'
import sqlite3, sys
db = sqlite3.connect(sys.argv[1] + "/.dlab/progress.db", timeout=60)
print(int(db.execute("SELECT total(passes) FROM tests WHERE lab = ? AND test LIKE ?", sys.argv[2:]).fetchone()[0]))
END
}
step() { # as ok, but a failure ends the script, since each step builds on the last
	ok "$@" || finish
}
