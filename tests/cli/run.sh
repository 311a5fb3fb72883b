#!/usr/bin/env bash
# Runs the commands of dlab in a folder of its own and checks what they print and how they end.
# builds.sh compiles what `new` and `new-lab` write.
# shellcheck source=tests/harness.bash
source "$(dirname "$0")/../harness.bash"
dlab=$build/dlab
export PAGER=cat DOCKER_HOST=unix:///nowhere/docker.sock # with an engine: tests/docker

lacks() { ok "without $1" no_match -E -e "$1" <<<"$output" || show_output; } # of the last output
section() { rm -rf "$work/w"; mkdir "$work/w"; cd "$work/w" || exit 1; }

# --- main, help, version ---
section
expect 2 'Usage: dlab COMMAND' "$dlab"
expect 0 '^dlab [0-9]+\.[0-9]+\.[0-9]+$' "$dlab" --version
expect 0 'Usage: dlab COMMAND' "$dlab" --help
expect 0 'Usage: dlab COMMAND' "$dlab" help
expect 0 '^dlab test ' "$dlab" help test
expect 0 '^dlab new-lab ID' "$dlab" help new-lab
expect 0 '--seeds N' "$dlab" test --help
expect 2 'no command "tset"; did you mean `dlab test`' "$dlab" tset
expect 2 'did you mean `dlab doctor`' "$dlab" doct
expect 2 'no command "xyzzy"' "$dlab" xyzzy
lacks 'did you mean'
expect 2 'no command ""' "$dlab" ''
expect 2 'no command "-x"' "$dlab" -x
expect 2 'no command' "$dlab" "$(printf 'a%.0s' {1..5000})"
expect 2 'did you mean `dlab list`' "$dlab" help lsit
expect 2 'at most one command' "$dlab" help list test
for command in $("$dlab" help | awk '/^  [a-z]/{print $1}'); do
	expect 0 "^dlab $command" "$dlab" help "$command"
	expect 2 'no option --no-such-option' "$dlab" "$command" --no-such-option
	expect 2 'no option -Z' "$dlab" "$command" -Z
done
if [ -w /dev/full ]; then
	expect 3 'cannot write to stdout' bash -c '"$0" help > /dev/full' "$dlab"
fi
holds 'a reader that has seen enough is no error' bash -c 'set -o pipefail; "$0" list --json | head -n 1 > /dev/null' "$dlab"

# --- new ---
section
expect 2 'expected one folder' "$dlab" new
expect 2 'expected one folder' "$dlab" new a b
expect 2 'expected one folder' "$dlab" new ''
expect 2 'no starters for "cobol"' "$dlab" new a --lang cobol
expect 2 '--lang needs a value: LANGUAGE' "$dlab" new a --lang
expect 2 'takes no value' "$dlab" new a --add=1
holds 'nothing was made' test ! -e a
expect 0 'cd py' "$dlab" new py
for language in python c go javascript java rust python-threads goroutines; do
	expect 0 'dlab test' "$dlab" new "in-$language" --lang "$language"
	holds "dlab.json of $language is JSON" python3 -m json.tool "in-$language/dlab.json"
	holds "README of $language" grep -q 'dlab guide' "in-$language/README.md"
	holds "ignored files of $language" grep -qx '/.dlab/' "in-$language/.gitignore"
	holds "no module in a lab of $language" bash -c "! ls in-$language/*/go.mod"
done
holds 'the SDK of python' cmp py/dlab.py "$root/core/sdk/python/dlab.py"
holds 'the SDK of c' cmp in-c/dlab.h "$root/core/sdk/c/dlab.h"
holds 'the SDK of go' cmp in-go/dlab.go "$root/core/sdk/go/dlab.go"
holds 'a starter says what its lab says' grep -qF "$(sed -n 's/^generate: //p' "$root"/stages/*/unique-ids/start.txt | cut -d' ' -f1-4 | grep . || echo MISSING)" py/unique-ids/unique-ids.py
for start in "$root"/stages/*/*/start/python; do
	lab=$(basename "$(dirname "$(dirname "$start")")")
	"$dlab" list "$lab" >/dev/null 2>&1 || continue
	holds "the starter of $lab is copied" diff -r -x __pycache__ "$start" "py/$lab"
	holds "$lab is in dlab.json" grep -q "\"$lab\"" py/dlab.json
done
# without starters of their own: the tables of calls give them for every lab
mkdir made made/core
cp -R "$root/core/sdk" made/core
cp -R "$root/stages" made
rm -rf made/stages/*/*/start
for language in python c go; do
	expect 0 'Created a workspace' env DLAB_HOME="$PWD/made" "$dlab" new "made/$language" --lang "$language"
done
holds 'they are made for every lab but sockets' bash -c '[ "$(ls -d made/go/*/ | wc -l)" = $(($("$0" list --json | grep -c "\"stage_name\"") - 1)) ]' "$dlab"
holds 'what is made for Python is written as PEP 8 wants' no_match -E "^.{80}|[ 	]$" made/python/*/*.py
expect 2 'py is not empty' "$dlab" new py
expect 0 'Nothing to add' "$dlab" new py --add
mkdir empty
expect 0 'Created a workspace' "$dlab" new empty/
mkdir -p cloned/.git
expect 0 'Created a workspace' "$dlab" new cloned
touch full
expect 3 'cannot read the folder full: Not a directory' "$dlab" new full
expect 0 "cd 'a b'" "$dlab" new 'a b'
expect 0 'Created a workspace' "$dlab" new deep/er/still
expect 3 'cannot create the folder /proc/no' "$dlab" new /proc/no
expect 2 'not a workspace' "$dlab" new nowhere --add
# --add: what is there stays, what is missing comes, what the learner wrote in dlab.json stays
echo 'mine' > py/sockets/sockets.py
rm -rf py/dlab.py
python3 - py/dlab.json <<'P'
import json, sys
doc = json.load(open(sys.argv[1]))
doc["labs"]["sockets"]["run"] = ["my", "own"]
doc["note"] = "keep me"
json.dump(doc, open(sys.argv[1], "w"))
P
expect 0 'Nothing to add' "$dlab" new --add py
holds 'an own file stays' grep -qx mine py/sockets/sockets.py
holds 'a missing SDK comes back' test -s py/dlab.py
rm -rf in-c/sockets
expect 0 'Added 1 lab in C' "$dlab" new in-c --add
holds 'a missing lab comes back' test -s in-c/sockets/sockets.c
rm -rf py/sockets
expect 0 'Added 1 lab in Go' "$dlab" new py --add --lang go
holds 'own words in dlab.json stay' grep -q '"run": *\["my", *"own"\]' py/dlab.json
holds 'own members in dlab.json stay' grep -q 'keep me' py/dlab.json
echo '{"language": "ada", "labs": {}}' > in-go/dlab.json
expect 2 '"language": "ada", for which there are no starters' "$dlab" new --add in-go
echo '{' > in-go/dlab.json
expect 2 'in-go/dlab.json: line 2, column 0' "$dlab" new --add in-go
expect 3 'set DLAB_HOME' env DLAB_HOME=/nonexistent "$dlab" new other
holds 'a failed one left nothing behind' test ! -e other/dlab.json

# --- list, progress ---
section
expect 0 'Stage 1: foundations' "$dlab" list
holds 'looking makes no folder' test ! -e .dlab
expect 0 '^  echo .* 0/100 ' "$dlab" list
expect 0 'one-node|one ' "$dlab" list echo
expect 2 'no lab "ehco"; did you mean echo' "$dlab" list ehco
expect 2 'at most one lab' "$dlab" list echo sockets
expect 2 'did you mean --json' "$dlab" list --jsn
holds 'JSON of all labs' bash -c '"$0" list --json | python3 -c "
import json, sys
labs = json.load(sys.stdin)[\"labs\"]
assert [l for l in labs if l[\"id\"] == \"sockets\"][0][\"kind\"] == \"sockets\"
assert all(sum(t[\"points\"] for t in l[\"tests\"]) == l[\"points\"] == 100 for l in labs), labs
assert all(l[\"earned\"] == 0 for l in labs)"' "$dlab"
parts='
import json, sys
for lab in json.load(sys.stdin)["labs"]:
    for part in lab["parts"]:
        tests = [t for t in lab["tests"] if t["part"] == part["id"]]
        assert part["title"] and sum(t["points"] for t in tests) == part["points"], part
    assert {t["part"] for t in lab["tests"]} <= {part["id"] for part in lab["parts"]} | {None}, lab["id"]'
holds 'parts and tests fit together' bash -c '"$0" list --json | python3 -c "$1"' "$dlab" "$parts"
expect 0 '^count: .* \(0 of [0-9]+ points\)$' "$dlab" list lamport
expect 1 '0 of [2-9] tests' "$dlab" test lamport -t count -- true
expect 1 '0 of [2-9] tests' "$dlab" test broadcast -t spread -- true
expect 1 '0 of 1 tests' "$dlab" test exactly-once -t cal -- true
expect 1 '0 of 1 tests' "$dlab" test two-phase-commit -t participant -- true
expect 1 '0 of [2-9] tests' "$dlab" test two-phase-commit -t calm- -- true
expect 0 'dlab test two-phase-commit -t calm. runs only part calm' "$dlab" list two-phase-commit
expect 2 'no test "cuont"; did you mean count[?] Its tests: count-.*, order, ' "$dlab" test lamport -t cuont -- true
expect 2 '"count" is only a prefix' "$dlab" test lamport -t count --skip 1 -- true
expect 2 'no test ""' "$dlab" test lamport -t '' -- true
expect 1 '0 of 2 tests' "$dlab" test exactly-once -t calm -t fronts -- true
expect 2 'no test "clam"; did you mean calm[?]' "$dlab" test exactly-once -t fronts -t clam -- true
expect 2 'exactly one --test and --fabric sim' "$dlab" test exactly-once -t fronts -t calm --skip 1 -- true
expect 2 'no test "count"; did you mean count-' "$dlab" hint lamport count
mkdir echo
cat > echo/wrong.py <<'P'
import json, sys
for line in sys.stdin:
    m = json.loads(line)
    kind = m["body"]["type"]
    body = {"type": kind + "_ok", "in_reply_to": m["body"].get("msg_id")}
    if kind == "echo":
        body["echo"] = "no"
    if kind in ("init", "echo"):
        print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}))
    print(json.dumps({"dest": "dlab", "body": {"type": "done"}}), flush=True)
P
echo '{"labs": {"echo": {"run": ["python3", "echo/wrong.py"]}}}' > dlab.json
expect 1 'failed|FAILED|0 of 1' "$dlab" test echo -t one
expect 0 'one .*last: failed: ' "$dlab" list echo
echo "{\"labs\": {\"echo\": {\"run\": [\"python3\", \"$root/solutions/echo/python/echo.py\"]}}}" > dlab.json
expect 0 '1 of 1' "$dlab" test echo -t one
expect 0 'one .*last: passed' "$dlab" list echo
expect 0 '^  echo .* 20/100 ' "$dlab" list
expect 0 '"earned": 20' "$dlab" list echo --json
echo 'garbage that is long enough to be read as a database, but is none' > .dlab/progress.db
rm .dlab/progress.db.backup
expect 0 'was damaged and has been moved to .*progress.db.damaged' "$dlab" list
expect 0 '^  echo .* 0/100 ' "$dlab" list

# --- a dlab.json that is wrong, in many ways ---
section
while IFS=$'\t' read -r text pattern; do
	printf '%b' "$text" > dlab.json
	expect 2 "$work/w/dlab.json: .*$pattern|dlab.json: .*$pattern" "$dlab" list
	expect 2 "dlab.json: " "$dlab" test echo
done <<'T'
	line 1, column 0
{	line 1, column 1
[]	contains a "labs" object
null	contains a "labs" object
"labs"	contains a "labs" object
{}	contains a "labs" object
{"labs": []}	contains a "labs" object
{"labs": 5}	contains a "labs" object
{"labs": {"echo": 5}}	labs.echo must be an object, such as
{"labs": {"echo": null}}	labs.echo must be an object
{"labs": {"echo": {}}}	labs.echo has no "run"
{"labs": {"echo": {"rnu": ["x"]}}}	labs.echo has no "run"
{"labs": {"echo": {"run": "python3 x"}}}	labs.echo.run must be an array of strings, such as
{"labs": {"echo": {"run": []}}}	labs.echo.run must be an array of strings
{"labs": {"echo": {"run": [1]}}}	labs.echo.run must be an array of strings; item 1 is not
{"labs": {"echo": {"run": ["a", ["b"]]}}}	labs.echo.run must be an array of strings; item 2 is not
{"labs": {"echo": {"run": [""]}}}	labs.echo.run must start with a program
{"labs": {"echo": {"run": ["a"], "build": "make"}}}	labs.echo.build must be an array of strings
{"labs": {"echo": {"run": ["a"], "build": []}}}	labs.echo.build must be an array of strings
{"labs": {"echo": {"run": ["a"]}, "x y": {"run": ["a"]}}}	invalid lab name
{"labs": {"../x": {"run": ["a"]}}}	invalid lab name
{"labs": {"": {"run": ["a"]}}}	invalid lab name
{"labs": {"\\u001b[31m": {"run": ["a"]}}}	invalid lab name
{"labs": {"echo": {"run": ["a"]}}	line 1
{"labs": {"echo": {"run": ["a",]}}}	line 1, column
{"labs":\n{"echo":\n{"run": [oops]}}}	line 3, column
{"labs": {"echo": {"run": ["\\ud800"]}}}	line 1, column
\0377\0376	not UTF-8
T
printf '{"labs": {"echo": {"run": ["a\\u0000b"]}}}' > dlab.json
expect 2 'dlab.json: line 1, column .*\\u0000' "$dlab" list
head -c 2000000 /dev/zero | tr '\0' ' ' > dlab.json
expect 2 'dlab.json is longer than' "$dlab" list
rm dlab.json; mkdir dlab.json
expect 2 'dlab.json: ' "$dlab" list
rmdir dlab.json; ln -s nowhere dlab.json
expect 0 'Stage 1' "$dlab" list
rm dlab.json
echo '{"labs": {"echo": {"run": ["no-such-program-here"]}}}' > dlab.json
expect 2 'no program "no-such-program-here" in PATH.*dlab doctor' "$dlab" test echo
expect 2 'dlab.json has no entry for sockets' "$dlab" test sockets
expect 2 'no lab "ecko"; did you mean echo' "$dlab" test ecko
expect 2 'no test "onne"; did you mean one' "$dlab" test echo -t onne -- true
expect 2 '--seeds takes a whole number from 1' "$dlab" test echo --seeds 0
expect 2 '--seeds takes a whole number' "$dlab" test echo --seeds 1x
expect 2 '--seed needs a value' "$dlab" test echo --seed
# Of storms that nobody has counted the first one that fails is enough; a seed that is named is one storm.
for jobs in 1 2; do
	expect 1 'Raft' "$dlab" test raft-kv -t storm -j $jobs -- python3 "$root/tests/wrong/raft-kv/saves_nothing.py"
	lacks '[0-9][0-9] seeds'
done
expect 0 'storm .* 1 of 1 seed' "$dlab" test raft-kv -t storm --seed 7 -- python3 "$root/solutions/raft-kv/python/raft-kv.py"

# --- hint, guide ---
section
expect 2 'expected a lab' "$dlab" hint
expect 2 'did you mean sockets' "$dlab" hint socket one-line
expect 2 'no test "one-lin"; did you mean one-line' "$dlab" hint sockets one-lin
expect 2 '--level takes a whole number from 1 to 9' "$dlab" hint sockets one-line --level 0
expect 0 'hint 1 of 3' "$dlab" hint sockets one-line
expect 0 '^2 more' "$dlab" hint sockets two-in-one
expect 0 'hint 2 of 3' "$dlab" hint sockets one-line
expect 0 'hint 1 of 3' "$dlab" hint sockets one-line --level 1
expect 0 'hint 3 of 3' "$dlab" hint sockets one-line
expect 0 'That was the last hint' "$dlab" hint sockets one-line
expect 0 'hint 2 of 3' "$dlab" hint sockets two-in-one
expect 0 'sockets / one-line' "$dlab" hint sockets
expect 2 'has 3 hints; there is no level 4' "$dlab" hint sockets one-line --level 4
for text in 'broken' '[]' '{"sockets": 5}' '{"sockets": {"one-line": "x"}}' '{"sockets": {"one-line": -7}}'; do
	echo "$text" > .dlab/hints.json
	expect 0 'hint 1 of 3' "$dlab" hint sockets one-line
done
echo '{"sockets": {"one-line": 99}, "echo": {"one": 2}}' > .dlab/hints.json
expect 0 'hint 3 of 3' "$dlab" hint sockets one-line
holds 'other labs are kept' grep -q '"echo"' .dlab/hints.json
for lab in $("$dlab" list --json | python3 -c 'import json,sys; [print(l["id"]) for l in json.load(sys.stdin)["labs"]]'); do
	[ -n "$(find "$root"/stages/*/"$lab" -name guide.md 2>/dev/null)" ] || continue
	expect 0 "$lab" "$dlab" guide "$lab"
done
expect 0 '^# sockets' "$dlab" guide sockets
lacks "$(printf '\033')"
expect 0 '^\| `one-line`|^- \*\*one-line' "$dlab" guide sockets --raw
expect 0 'dlab guide protocol' "$dlab" guide
expect 2 'did you mean sockets' "$dlab" guide sokets
mkdir -p home/stages/01-foundations/sockets
expect 3 'cannot read .*guide.md' env DLAB_HOME="$PWD/home" "$dlab" guide sockets
expect 3 'there is no folder for echo' env DLAB_HOME="$PWD/home" "$dlab" guide echo
printf 'a\033[31mb \302\233c\001\n\n> q\n>> r\n\n1. x\n   - y\n\n     z\n\n```\n\033]0;t\007code\n```\n\n|a|b|\n|-|-:|\n|1|`2`|\n\n***\n&lt;&#7;\n' \
	> home/stages/01-foundations/sockets/guide.md
expect 0 '^a\[31mb c$' env DLAB_HOME="$PWD/home" "$dlab" guide sockets
lacks "$(printf '[\033\007\001]')"
: > home/stages/01-foundations/sockets/guide.md
holds 'an empty guide' env DLAB_HOME="$PWD/home" "$dlab" guide sockets
printf '## one-line\n1. first\ngoes on\n\n2. second\n# x\n3. none\n' > home/stages/01-foundations/sockets/hints.md
expect 0 'first goes on' env DLAB_HOME="$PWD/home" "$dlab" hint sockets one-line --level 1
expect 0 'hint 2 of 2' env DLAB_HOME="$PWD/home" "$dlab" hint sockets one-line --level 2
expect 2 'no hint for sockets / restart' env DLAB_HOME="$PWD/home" "$dlab" hint sockets restart

# --- doctor ---
section
expect 0 '^ok  /proc' "$dlab" doctor
expect 0 '^ok  TMPDIR' "$dlab" doctor
holds 'doctor leaves nothing behind' bash -c '[ -z "$(ls -A . "$TMPDIR")" ] || [ "$(ls -A . "$TMPDIR" | grep -vc :)" -le 1 ]'
expect 3 '^!!  TMPDIR' env TMPDIR=/nonexistent "$dlab" doctor
expect 3 '^!!  open files' bash -c 'ulimit -n 100; exec "$0" doctor' "$dlab"
expect 0 '^--  locale' env LC_ALL=C "$dlab" doctor
expect 2 'no arguments' "$dlab" doctor now
mkdir bin
ln -s "$(command -v sh)" bin/sh
expect 0 '^--  python3 +not found; most demos need it' env PATH="$PWD/bin" "$dlab" doctor
echo '{"language": "python", "labs": {}}' > dlab.json
expect 3 '^!!  python3 +not found; this workspace needs it' env PATH="$PWD/bin" "$dlab" doctor
printf '#!/bin/sh\necho Python 3.7.9\n' > bin/python3
chmod +x bin/python3
expect 3 '^!!  python3 +Python 3.7.9 is too old: 3.8' env PATH="$PWD/bin" "$dlab" doctor
printf '#!/bin/sh\necho v12.22.9\n' > bin/node
chmod +x bin/node
for case in 'javascript:node +v12.22.9 is too old' 'java:javac +not found' 'rust:rustc +not found'; do
	"$dlab" new "../in-${case%:*}" --lang "${case%:*}" --main-path > /dev/null
	expect 3 "^!!  ${case#*:}" env -C "../in-${case%:*}" PATH="$PWD/bin" "$dlab" doctor
done
expect 3 "^!!  dlab's files" env DLAB_HOME=/nonexistent "$dlab" doctor
mkdir ro && cp dlab.json ro && chmod 555 ro
unprivileged=()
[ "$(id -u)" != 0 ] || unprivileged=(setpriv --bounding-set=-dac_override --inh-caps=-dac_override)
expect 3 '^!!  .dlab' "${unprivileged[@]}" env -C ro "$dlab" doctor

# --- without Docker ---
expect 0 '^--  docker +there is no Docker engine at /nowhere/docker.sock' "$dlab" doctor
holds 'doctor promises no faults on docker' bash -c '! "$0" doctor | grep "faults  *docker"' "$dlab"
expect 3 'there is no Docker engine at /nowhere/docker.sock' "$dlab" test echo --fabric docker -- true
expect 3 'there is no Docker engine at /nowhere/docker.sock' "$dlab" run --fabric docker -- true
expect 2 '--image requires --fabric docker' "$dlab" test echo --image x -- true
expect 2 '--image requires --fabric docker' "$dlab" run --image x -- true
expect 3 'there is no Docker engine at /nowhere/docker.sock' "$dlab" test sockets --fabric docker -- true
rm -rf .dlab

# --- clean ---
section
expect 0 'Nothing to clean' "$dlab" clean
expect 2 'no arguments' "$dlab" clean everything
mkdir -p .dlab/runs keep/.dlab/runs
touch .dlab/runs/a.db .dlab/runs/a.db-wal .dlab/runs/notes.txt keep/.dlab/runs/b.db .dlab/progress.db .dlab/hints.json
ln -s "$PWD/keep/.dlab/runs/b.db" .dlab/runs/link.db
mkdir "$TMPDIR/dlab-AbCd12" "$TMPDIR/dlab-inuse1" "$TMPDIR/dlab-cwdcwd" "$TMPDIR/dlab-toolong" "$TMPDIR/other"
for name in dlab-AbCd12 dlab-inuse1 dlab-cwdcwd; do ln -s $name "$TMPDIR/$name/.dlab-scratch"; done
mkdir "$TMPDIR/dlab-AbCd12/n1"; echo data > "$TMPDIR/dlab-AbCd12/n1/f"
touch "$TMPDIR/dlab-afile1"
ln -s "$PWD/keep" "$TMPDIR/dlab-alink1"
exec 9< "$TMPDIR/dlab-inuse1"
flock -s 9
coproc SITS { cd "$TMPDIR/dlab-cwdcwd" && echo there && read -r _; }
sits=$SITS_PID
read -r -t 120 _ <&"${SITS[0]}"
expect 0 'Would remove 3 run files' "$dlab" clean --dry-run
expect 0 'Would remove the leftover folder .*/dlab-AbCd12' "$dlab" clean --dry-run
holds 'dry: nothing is gone' test -e .dlab/runs/a.db -a -d "$TMPDIR/dlab-AbCd12"
expect 0 'Removed 3 run files' "$dlab" clean
holds 'runs are gone' test ! -e .dlab/runs/a.db -a ! -e .dlab/runs/a.db-wal -a ! -L .dlab/runs/link.db
holds 'what a link names stays' test -e keep/.dlab/runs/b.db
holds 'what is no run stays' test -e .dlab/runs/notes.txt -a -e .dlab/progress.db
holds 'the leftover folder is gone' test ! -e "$TMPDIR/dlab-AbCd12"
holds 'a locked folder stays' test -d "$TMPDIR/dlab-inuse1"
holds 'a folder that someone stands in stays' test -d "$TMPDIR/dlab-cwdcwd"
holds 'other things stay' test -d "$TMPDIR/dlab-toolong" -a -d "$TMPDIR/other" -a -e "$TMPDIR/dlab-afile1" -a -d "$TMPDIR/dlab-alink1"
exec 9<&-
echo >&"${SITS[1]}"
wait "$sits" 2>/dev/null
expect 0 'Removed the leftover folder .*/dlab-inuse1' "$dlab" clean
expect 0 'Would remove 2 progress files' "$dlab" clean --all
holds 'the progress stays without --yes' test -e .dlab/progress.db
expect 0 'Removed 2 progress files' "$dlab" clean --all --yes
holds 'the progress is gone' test ! -e .dlab/progress.db -a ! -e .dlab/hints.json
# a run that is under way keeps its folder: the node asks dlab to clean in the middle of it
cat > node.py <<'P'
import subprocess, sys
subprocess.run([sys.argv[1], "clean"], stdout=open(sys.argv[2], "w"), check=True)
exec(open(sys.argv[3]).read(), {"__file__": sys.argv[3], "__name__": "__main__"})
P
expect 0 '1 of 1' "$dlab" test echo -t one -- python3 "$PWD/node.py" "$dlab" "$PWD/said" "$root/solutions/echo/python/echo.py"
holds 'clean left the folder of a living run alone' no_match leftover said
holds 'and the run took it away itself' bash -c '[ -z "$(ls -d "$TMPDIR"/dlab-?????? 2>/dev/null | grep -v -e afile1 -e alink1)" ]'

# --- new-lab: in a copy of the tree ---
section
expect 2 'expected a lab id' "$dlab" new-lab
expect 2 '--stage takes a whole number from 1 to 9' "$dlab" new-lab thing --stage 10
for id in X Upper a -- a_b 'a b' a- 1a a--b "$(printf 'a%.0s' {1..31})" ../x; do
	expect 2 'an id is 2 to 30|expected a lab id|no option' "$dlab" new-lab "$id" --stage 1
done
expect 2 'lab echo already exists' "$dlab" new-lab echo --stage 1
expect 2 'plain text' "$dlab" new-lab thing --stage 1 --title 'a "b"'
mkdir -p home/stages
expect 2 "is not dlab's source tree" env DLAB_HOME="$PWD/home" "$dlab" new-lab thing --stage 1
mkdir tree tree/build tree/tests
cp -a "$root"/{core,docker,labs,stages,solutions,tui,Makefile} tree/
expect 0 'solutions/one-thing/python/one-thing.py' env DLAB_HOME="$PWD/tree" "$dlab" new-lab one-thing --stage 3 --title 'a thing'
holds 'the stage has its folder' test -d tree/stages/03-partition-replication/one-thing
holds 'with a demo and scenario limits' ls tree/stages/03-*/one-thing/{one-thing.scenario,scenario-limits.json}
holds 'the lab comes last in its stage' bash -c 'grep -H . tree/stages/03-*/*/position | sort -t: -k2n | tail -n 1 | grep -q one-thing'
holds 'no mark of the template is left' no_match -rE "@[A-Z_]+@" tree/labs/one-thing/one-thing.c tree/stages/03-*/one-thing tree/solutions tree/tests
expect 2 'one-thing.c already exists' env DLAB_HOME="$PWD/tree" "$dlab" new-lab one-thing --stage 3
holds 'the judge compiles without a warning' cc -std=c23 -D_GNU_SOURCE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Werror \
	$(printf -- '-iquote %s ' tree/core tree/core/{base,trace,judge} tree/core/judge/*/ tree/core/judge/play/*/) -c tree/labs/one-thing/one-thing.c -o judge.o
holds 'the judge has less than 45 lines' bash -c '[ "$(wc -l < tree/labs/one-thing/one-thing.c)" -lt 45 ]'
expect 2 'labs/parts holds the code that labs share' "$dlab" new-lab parts --stage 3

# --- completion and man ---
section
expect 2 'bash or zsh' "$dlab" completion
expect 2 'unsupported shell "fish"' "$dlab" completion fish
"$dlab" completion bash > complete.bash
"$dlab" completion zsh > complete.zsh
holds 'bash reads its script' bash -n complete.bash
complete() { # complete WORD...: what bash offers for the last word
	output=$(bash -c 'source complete.bash; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _dlab; printf "%s\n" "${COMPREPLY[@]}"' - "$@" 2>&1 |
		tr '\n' ' ')
}
offers() { # offers PATTERN WORD...
	local pattern=$1
	shift
	complete "$@"
	ok "completion of: $*" grep -Eq -e "$pattern" <<<"$output" || show_output
}
mkdir -p .dlab/runs sub
touch .dlab/runs/echo.one.sim.1.db 'sub/a file'
offers '^list ?$' dlab li
offers 'test .*new-lab' dlab ''
offers 'echo .*sockets' dlab test ''
offers '^--seed --seeds $' dlab test --see
offers 'sim proc' dlab test echo --fabric ''
offers 'proc' dlab test echo --fabric = p
offers 'one three-nodes' dlab test echo -t ''
offers '^count .*count-' dlab test lamport -t co
offers '^two-in-one $' dlab hint sockets two
offers 'consensus .*protocol .*raft' dlab guide ''
offers '^causal $' dlab guide chat ca
offers '^ ?$' dlab test -t ''
offers 'python c go javascript typescript java rust' dlab new x --lang ''
offers 'test .*list' dlab help ''
offers 'bash zsh' dlab completion ''
offers 'sub' dlab test echo -- su
offers 'a file' dlab test echo --json 'sub/a'
if installed zsh; then
	holds 'zsh reads its script' zsh -n complete.zsh
	holds 'zsh can load it' zsh -f -c 'autoload -Uz compinit && compinit -u -D && source ./complete.zsh && [[ $_comps[dlab] == _dlab ]]'
fi
"$dlab" man > dlab.1
holds 'the man page names every command' bash -c 'for c in $("$0" help | awk "/^  [a-z]/{print \$1}"); do grep -qF "dlab ${c//-/\\-}" dlab.1 || { echo $c; exit 1; }; done' "$dlab"
if installed groff; then
	holds 'groff has no complaint about the man page' bash -c '[ -z "$(groff -ww -man -Tutf8 dlab.1 2>&1 >/dev/null)" ]'
fi

# --- install ---
if [ "$dlab" = "$root/build/dlab" ]; then
	section
	dest="$work/my dest"
	mkdir "$work/my"
	holds 'make install' make -s -C "$root" install DESTDIR="$dest" PREFIX=/usr
	installed=$dest/usr/bin/dlab
	expect 0 '^ok  dlab.s files +.*/my dest/usr/share/dlab$' "$installed" doctor
	expect 0 'Created a workspace' "$installed" new w
	expect 0 '# sockets' "$installed" guide sockets
	expect 0 'lines$' "$installed" solution two-phase-commit --anyway --lang go
	if installed bwrap; then # among the system's files, which a box shows
		in_opt() { bwrap --dev-bind / / --tmpfs /opt --bind "$dest/usr" /opt/dlab /opt/dlab/bin/dlab "$@"; }
		solution=/opt/dlab/share/dlab/solutions/echo/python/echo.py
		expect 0 '1 of 1 tests passed' in_opt test echo -t one -- python3 $solution
		expect 1 "can't open file" in_opt test echo -t one --box -- python3 $solution
	fi
	holds 'the man page is there' test -s "$dest/usr/share/man/man1/dlab.1"
	expect 2 "is not dlab's source tree" "$installed" new-lab thing --stage 1
	holds 'make uninstall' make -s -C "$root" uninstall DESTDIR="$dest" PREFIX=/usr
	holds 'nothing is left' bash -c '[ -z "$(find "$0" -type f)" ]' "$dest"
	holds 'the folder named by the part before the space is kept' test -d "$work/my"
else
	skip "make install" "it installs build/dlab"
fi

finish
