#!/usr/bin/env bash
# Which page a demo's run gets, and pages of damaged or extreme scripts. tests/page/ opens pages in a browser.
#   tests/cli/demo_page.sh [BUILD]
# shellcheck disable=SC2317 source=tests/cli/tally.bash
source "$(dirname "$0")/tally.bash"

run() { # EXPECTED-STATUS ARGUMENTS...
	local expected=$1
	shift
	LC_ALL=C "$build/dlab" "$@" > out 2> errors < /dev/null
	ok "dlab $* exits with $expected" [ $? = "$expected" ]
}
same_page() { # FILE FILE
	cmp <(sed '/nonce/d' "$1") <(sed '/nonce/d' "$2")
}
edit_script() { # PYTHON: makes edited.db, whose script `s` it has changed
	cp own.db edited.db
	python3 -c 'import json, sqlite3, sys
with sqlite3.connect("edited.db") as run:
    s = json.loads(run.execute("SELECT value FROM meta WHERE key = ?", ["demo"]).fetchone()[0])
    exec(sys.argv[1])
    run.execute("UPDATE meta SET value = ? WHERE key = ?", [json.dumps(s) if s else "", "demo"])' "$1"
}

printf '%s\n' 'scenario: 1' 'title: Echo' 'lab: echo' 'nodes: 1' 'caption: a < b' 'view: network' \
	'n1 echo echo=hi' > own.scenario
run 0 demo own.scenario --record own.html
ok "the caption is text" has '<p class="caption">a &lt; b</p>' own.html
run 0 export --as html
ok "the export of a demo's run is its page" same_page out own.html
ok "without a warning" [ ! -s errors ]
run 0 demo own.scenario --record own.db
run 0 demo own.db --record again.html
ok "and so is that of a recording" same_page again.html own.html
run 2 demo own.db --record step.html --step 1
run 0 demo own.db --record small.html --size 60x20
for options in '--as player' '--as html --from 0' '--as html --node n1'; do
	# shellcheck disable=SC2086
	run 0 export own.db $options
	ok "$options gives the player" has 'id="player"' out
done

edit_script 's = None'
run 0 export edited.db --as html
ok "a run without a script gets the player" has 'id="player"' out
edit_script 's["steps"] = []'
run 3 export edited.db --as html -o own.html
ok "a damaged script is reported" has 'captions in this run file are damaged' errors
ok "and the earlier file is kept" same_page again.html own.html
edit_script 's.update(speed=1e-300, end={"seq": 2**60, "t_ns": 2**61})'
run 0 export edited.db --as html
ok "an endless step has few frames" has 'data-frames="42" data-play="10000"' out
edit_script 's["steps"] *= 401'
run 0 export edited.db --as html
ok "the last of many steps has no frames in between" has 'data-first="800" data-frames="2"' out

finish
