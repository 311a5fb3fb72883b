#!/usr/bin/env bash
# The lesson screen's keys, and what it does when things go wrong.
#   tests/cli/lesson.sh [BUILD]
# shellcheck disable=SC2016,SC2317 source=tests/cli/tally.bash
source "$(dirname "$0")/tally.bash"
# shellcheck source=tests/cli/terminal.bash
source "$root/tests/cli/terminal.bash"
# shellcheck source=tests/cli/lesson.bash
source "$root/tests/cli/lesson.bash"
"$dlab" new ws > /dev/null || exit 2
right=$root/solutions/echo/python/echo.py
save() { cat > ws/echo/sedX1 && mv ws/echo/sedX1 ws/echo/echo.py; } # by rename, from another window
storm_is_running() { grep -qE 'Running storm .* [1-9][0-9]*/50( |$)' shown; }
next_is() { (cd ws && "$dlab" next) | grep -q "Now: test .* of $1:"; }
# It is correct, but stops at the 30th seed, so that its storm cannot end before a save or a key interrupts it.
mkdir seeds
cat - "$right" > stopping.py <<END
import os, signal
open("$work/seeds/" + os.environ["DLAB_SEED"], "w").close()
if len(os.listdir("$work/seeds")) >= 30:
    os.kill(os.getpid(), signal.SIGSTOP)
END

# --- reading ---
open_workspace 80 24 ws
step 'it opens at the first part' shows 'echo, part answer (1 of 3)'
step 'and runs nothing' [ ! -e ws/.dlab/runs ]
keys a; step 'a goes to the question' shows 'Press a for the answer'
keys a; step 'and then reveals its answer' shows 'After the pause, the reply arrives'
keys a; step 'the next answer is still hidden' shows 'Press a for the answer'
in_tmux resize-window -x 120 -y 35
step 'a wide terminal has the outline beside the text' shows 'Part 2: odd'
step 'at the same place' shows 'Press a for the answer'
keys n; step 'n needs a pass' shows 'has not passed yet'
keys x; step 'a lab without a demo' shows 'no demo for echo'
keys '!'; step '! opens a shell' shows 'to return to the lesson'
keys exit Enter; step 'which returns' shows 'Part 2: odd'

# --- failures ---
keys t; step 'the first failure' shows '"one" did not pass'
step 'with its verdict' shows '"echo":0'
keys h; step 'a hint' shows 'hint 1 of 3'
keys h; step 'the next hint' shows 'hint 2 of 3'
keys v; step 'v shows the whole result' shows 'This is the whole result'
keys G; step 'which end with all tests' shows 'survives malformed messages'
keys Tab o; step 'o opens the run' shows 'PAUSED'
keys q; step 'q returns to the same place' shows 'Press a for the answer'
keys 2; step 'so do the views' shows 'PAUSED'
echo 'def (' | save; step 'a save returns too, and shows a syntax error' shows 'SyntaxError'
step 'and where it is' shows 'echo.py:1'
printf 'import time\nwhile True: time.sleep(1)\n' | save; step 'a node that never replies' gone SyntaxError
{ echo 'import os; open(f"echo/data{os.urandom(4).hex()}", "w").close()'; cat stopping.py; } | save
step 'a node that writes files does not restart its tests' shows 'Part "answer" of echo passed.'
# It fails only "ids-out-of-order". A storm may start the saved code before it is interrupted, and must not fail on it,
# because the next round would begin with that failure.
cat > broken.py <<'END'
import os, sys
sys.path.insert(0, os.getcwd())
from dlab import Node
node = Node()
@node.on("echo")
def echo(msg):
    body = msg["body"]
    if body.get("in_reply_to") is None:
        node.reply(msg, {"type": "wrong" if body.get("msg_id") == 2**31 else "echo_ok", "echo": body.get("echo")})
node.run()
END

# --- interrupted storms ---
keys n; step 'the next part opens on its lesson' shows 'Part 2, odd'
step 'and runs nothing' no_tests_in "$work/ws"
rm -f seeds/*
keys t; step 'it ends with its storm, which shows progress' looks storm_is_running
mapfile -t running < <(tests_in "$work/ws")
save < broken.py
step 'a save interrupts it, and breaks an earlier part' shows 'An earlier part broke.'
step 'it had processes' [ ${#running[@]} -gt 0 ]
step 'which have ended' have_ended "${running[@]}"
rm -f seeds/*
edit "cp $work/stopping.py \"\$1\""; step 'the editor fixes that, and the storm starts over' looks storm_is_running
keys Q; step 'quitting interrupts it too' shows 'left=0'
step 'no process is left' no_tests_in "$work/ws"
step 'and it has no points' [ "$(passes_of ws echo storm)" = 0 ]
save < "$right" # if the storm reached its 30th seed, that node would fail every later test

# --- coming back, and another lab ---
open_workspace 80 24 ws EDITOR=no-such-editor
step 'it continues at the same part' shows 'echo, part odd'
keys e; step 'a wrong $EDITOR' shows 'cannot start the editor "no-such-editor"'
echo >> ws/lamport/lamport.py; step 'a save in another lab moves there' shows 'lamport, part'
step 'and tests it' shows 'did not pass'
step 'dlab next follows' next_is lamport
keys x; step 'x plays the demo that the part names' shows 'Gossip broadcast  1 of'
keys q; step 'q returns' shows 'lamport, part'
step 'and ends the demo' gone 'Gossip broadcast  1 of'
(cd ws && "$dlab" test echo -t one > /dev/null); step 'repeating a passed test does not move' next_is lamport
open_workspace 80 24 ws EDITOR= PATH=/nonexistent
step 'the failure is still shown' shows 'Latest failure: lamport/'
keys e; step 'no editor at all' shows 'no editor found'
(cd ws && "$dlab" next echo > /dev/null); step 'dlab next LAB moves back' next_is echo

# --- a course with some parts, in challenge mode, in C ---
mkdir course
printf '%s\n' 'course: 1' 'assignment: first' 'lab: echo' 'parts: answer' 'challenge: yes' \
	'assignment: second' 'lab: broadcast' 'parts: spread' \
	'assignment: third' 'lab: echo' 'parts: line' > course/course.txt
"$dlab" new student --lang c --course course > /dev/null || exit 2
open_workspace 120 150 student
step 'parts are numbered as in the lesson' shows 'echo, part answer (1 of 3)'
step 'only the assigned parts' hasnt 'Part 2' shown
step 'the whole part is on the screen' shows 'In real systems'
step 'without its steps' hasnt 'Fix the reply' shown
keys a a; step 'or the answer to Break it' shows 'no hidden answer'
edit 'echo "#error unfinished" >> "$1"'; step 'a build that fails' shows 'The tests could not run'
step 'shows its errors' shows unfinished
edit "cp $root/solutions/echo/c/echo.c \"\$1\""; step 'the assignment passes' shows 'Part "answer" of echo passed.'
keys n; step 'and the next assignment follows' shows 'broadcast, part spread (1 of 4)'
finish
