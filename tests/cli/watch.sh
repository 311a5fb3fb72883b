#!/usr/bin/env bash
# `dlab watch`: what is red runs again when a file is saved; without a terminal, and with its keys.
#   tests/cli/watch.sh [BUILD]
source "$(dirname "$0")/tally.bash"
source "$root/tests/cli/terminal.bash"
dlab=$build/dlab
"$dlab" new ws --lang python > /dev/null && cd ws || exit 2
right="$root/solutions/echo/python/echo.py"

reads() { eventually has "$2" "$1" 2> /dev/null; } # FILE TEXT
save() { cp "$1" echo/new~ && mv echo/new~ echo/echo.py; } # as many editors do

# --- without a terminal ---
cp echo/echo.py ../starter.py
"$dlab" watch echo > ../plain 2>&1 < /dev/null &
watching=$!
ok 'the tests run' reads ../plain 'echo, part answer'
save "$right"
ok 'what is saved meanwhile counts, too' reads ../plain 'Part "answer" of echo passed'
kill $watching
wait $watching
save ../starter.py
rm -r .dlab ../plain
"$dlab" watch echo > ../plain 2>&1 < /dev/null &
watching=$!
ok 'it stops at the first failure' reads ../plain 'Save a file'
ok 'and shows it shortly' has 'expected  "echo":"please echo' ../plain
ok 'without the rest' hasnt ' -> ' ../plain
ok 'and without what did not run' hasnt three-nodes ../plain
touch echo/mine.log .hidden
save "$right"
ok 'a saved file starts it again' reads ../plain 'Part "answer" of echo passed. Next: part "odd" of echo.'
ok 'it goes on to the next part' reads ../plain 'echo, part odd'
kill $watching
ok 'SIGTERM ends it' wait $watching
ok 'with the test that ran' no_tests_in "$PWD"
python3 - <<'END'
import sqlite3
db = sqlite3.connect(".dlab/progress.db")
for test in "one three-nodes ids-out-of-order long-line unicode unknown-type garbage storm".split():
    db.execute("INSERT OR REPLACE INTO tests VALUES('echo', ?, 1, 1, 1, 'PASS', '', 1, 1)", [test])
db.commit()
END
ok '-t runs the chosen tests, and ends' timeout 100 "$dlab" watch echo -t line -t one < /dev/null > ../plain 2>&1
ok 'those of a part' has unicode ../plain
ok 'and no others' hasnt three-nodes ../plain
ok '-t is mistyped' bash -c '! "$0" watch echo -t unicod3 2> ../errors' "$dlab"
ok 'and the nearest test is named' has unicode ../errors
ok 'all is green: a part runs again, and it ends' timeout 100 "$dlab" watch echo < /dev/null > ../plain 2>&1
ok 'and says so' has 'No tests remain in echo' ../plain
python3 -c 'import sqlite3
with sqlite3.connect(".dlab/progress.db") as db:
    db.execute("DELETE FROM tests WHERE test = ?", ["garbage"])'
ok 'a later part runs' timeout 100 "$dlab" watch echo < /dev/null > ../plain 2>&1
order=$(awk '$2 ~ /^(one|garbage|storm)$/ { printf "%s ", $2 }' ../plain)
ok 'its own tests first, then the earlier ones, then the storms' test "$order" = 'garbage one storm '
ok 'another lab is mistyped' bash -c '! "$0" watch ecko 2> ../errors' "$dlab"
ok 'and the nearest is named' has 'did you mean echo?' ../errors
(cd "$work" && "$dlab" watch 2> errors)
ok 'there is no workspace' has 'dlab new DIR' ../errors

# --- the tests are killed once, after the first has passed, as if the machine ran out of memory ---
rm -rf .dlab
cat > ../killer.py <<END
import os, signal, sys
sys.path.insert(0, "$root/core/sdk/python")
import dlab
node = dlab.Node()

@node.on("init")
def kill_tests(msg):
    if len(node.node_ids) > 1 and not os.path.exists("$work/has-killed"):
        open("$work/has-killed", "w").close()
        with open("/proc/{0}/task/{0}/children".format(os.environ["WATCH_PID"])) as children:
            for pid in children.read().split():
                os.kill(int(pid), signal.SIGKILL)

node.on("echo", lambda msg: node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"]}))
node.run()
END
save ../killer.py
(WATCH_PID=$BASHPID exec "$dlab" watch echo > ../killed 2>&1 < /dev/null) &
watching=$!
ok 'killed tests end the round' reads ../killed 'Save a file'
ok 'and their part does not pass' hasnt 'of echo passed' ../killed
kill $watching
wait $watching

# --- with keys ---
rm -rf .dlab
"$dlab" new ../fresh > /dev/null && cp ../fresh/echo/echo.py echo/
cd "$work" || exit 2 # what this script writes is to start no test
start 60 30 "cd ws; PAGER= ${dlab@Q} watch; echo left=\$?"
ok 'it begins where the learner stands' shows 'echo, part answer'
ok 'the keys' shows 'n next  t test  h hint  g lesson  e edit  l list  o open'
ok 'the verdict' shows '"one" did not pass'
ok 'the file' shows 'echo/echo.py'
ok 'the progress' shows '0/8 tests'
keys h; ok 'h is a hint' shows 'hint 1 of 3'
keys h; ok 'h again is the next one' shows 'hint 2 of 3'
keys l; ok 'l lists the tests' shows 'odd: errors and malformed messages'
keys g; ok 'g shows the lesson' shows 'Full lesson:'
ok 'until a key is pressed' shows 'Press Enter to return'
keys o; ok 'o opens the run' shows 'PAUSED'
keys q; ok 'and q returns' shows 'n next  t test'
keys n; ok 'n is the next part' shows 'echo, part odd'
keys n; ok 'even if this one has not passed' shows 'echo, part line'
(cd ws && save "$right")
ok 'a saved file' shows 'Part "line" of echo passed.'
ok 'earlier results are cleared' hasnt 'did not pass' shown
keys q; ok 'q leaves' shows 'left=0'
keys 'echo seen' Enter; ok 'the terminal is as it was' shows '> echo seen'

# --- the recheck. Only "ids-out-of-order" uses this id, and the node takes the type of its reply from a file ---
cat > waiting.py <<END
import os, sys, time
sys.path.insert(0, os.getcwd())
from dlab import Node
node = Node()
@node.on("echo")
def echo(msg):
    body, kind = msg["body"], "echo_ok"
    if body.get("msg_id") == 2**31:
        while not (kind := open("$work/reply").read()):
            time.sleep(0.05)
    if body.get("in_reply_to") is None:
        node.reply(msg, {"type": kind, "echo": body.get("echo")})
node.run()
END
line_is_open() { (cd ws && "$dlab" next) | grep -q 'Now: test "unicode" of echo'; }
: > reply
(cd ws && save ../waiting.py)
python3 - <<'END'
import sqlite3
with sqlite3.connect("ws/.dlab/progress.db") as db:
    db.execute("DELETE FROM tests")
    for test in "one three-nodes ids-out-of-order unknown-type garbage storm long-line".split():
        db.execute("INSERT INTO tests VALUES('echo', ?, 1, 1, 1, 'PASS', '', 1, 1)", [test])
END
start 100 30 "cd ws; ${dlab@Q} watch"
ok 'the recheck is shown' shows 'Rechecking ids-out-of-order'
ok 'below the result of the part' has "This part's own tests pass." shown
ok 'which offers nothing yet' hasnt 'Press n' shown
ok 'and is not complete' line_is_open
mapfile -t running < <(tests_in "$work/ws")
(cd ws && save ../waiting.py)
ok 'a save interrupts the recheck' have_ended "${running[@]}"
printf wrong > reply
ok 'a regression' shows 'An earlier part broke. The test "ids-out-of-order"'
ok 'takes the place of that result' hasnt 'own tests pass' shown
ok 'and leaves the part open' line_is_open
printf echo_ok > reply
keys t; ok 'the next part is offered after the repair' shows 'Press n to move on'
ok 'with all points' grep -q '^100 of 100 points' <(cd ws && "$dlab" list echo)

finish
