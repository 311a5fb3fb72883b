#!/usr/bin/env bash
# The real dashboard in a real terminal (tmux): keys, sizes, locales, how it leaves.
#   tests/cli/screen.sh [BUILD]
source "$(dirname "$0")/tally.bash"

source "$root/tests/cli/terminal.bash"
nothing_of_it() { [ -z "$(processes_with exe "$work/dlab")" ]; }

./dlab test tally -t cut --seed 3 -- "$python" "$node" retry > /dev/null
./dlab test tally -t cut --seed 5 -- "$python" "$node" > /dev/null 2>&1

# --- a run ---
start 100 30 "$work/dlab open .dlab/runs/tally.cut.sim.3.db"
ok "it opens in Flow" shows '2 Flow'
ok "rows are there" shows 'tell'
keys 1; ok "1 is the cluster, with its nodes still running" shows 'n1 teller'
keys g; ok "g goes to the start" shows ' 0.000 s  '
keys 3; ok "3 is the timeline" shows '░ up'
keys 4; ok "4 are logs" shows 'No node has logged'
ok "with the faults even so" grep -q '═ .*\(partition\|cut\)' shown
keys 5; ok "5 are operations" shows 'operations'
keys 6; ok "6 is the score" shows 'verdict'
keys 7; ok "7 are commands" shows 'Only --fabric docker'
keys 2; ok "back in Flow" shows 'seq'
keys g; ok "g is the start" shows '0.000 s  '
keys G
keys '/' 't' 'e' 'l' 'l' Enter
keys '?'; ok "? starts with faults" shows ':crash leader'
keys NPage End; ok "and scrolls to the other keys" shows ':quit!'
keys Escape; ok "Esc closes it" shows 'space play'
keys Enter; ok "Enter looks closer" shows 'event (Enter'
keys q; keys ':' g o t o ' ' 1 Enter; ok ":goto" shows '▶    1 '
keys f k i n d = x x; ok "a wrong filter says so" shows 'unknown event kind'
keys Escape
in_tmux resize-window -x 60 -y 20; ok "60x20 still draws" shows '2 Flow'
in_tmux resize-window -x 50 -y 15; ok "too small says so" shows 'dlab needs 60x20 characters'
in_tmux resize-window -x 200 -y 50; ok "large again, it recovers" shows '8 Network'
ok "empty views have no tab" no_match -E '4 Logs|7 Commands' shown
keys :write Enter; ok ":write saves the screen" shows 'dlab-screen.txt'
ok "the file has the screen" grep -q '2 Flow' dlab-screen.txt
keys Escape Escape 3; ok "Esc does not leave" shows '░ up'
keys q; ok "one q leaves" shows 'prompt>'
keys -l 'echo status=$?'; keys Enter; ok "with status 0" shows 'status=0'
keys -l 'stty -a | grep -ow -- "-\?icanon\|-\?echo"'; keys Enter; ok "the terminal echoes again" looks grep -qx echo shown
ok "nothing is left" nothing_of_it

# --- themes ---
painted() { grep -q "48;5;$1m" styled; }
unpainted() { ! painted "$1"; }
open_run="TERM=xterm-256color $work/dlab open .dlab/runs/tally.cut.sim.3.db"
start 80 24 "NO_COLOR= DLAB_THEME= $open_run"
ok "the dashboard needs no reply about the background" shows '2 Flow'
keys -l $'\e]11;rgb:ffff/ffff/dddd\e\\3'; ok "a late reply is not taken for keys" shows '░ up'
ok "a light background gives the light theme" painted 231
keys :theme Enter 4; ok ":theme is taken" shows 'No node has logged'
ok "that switches to the dark theme" unpainted 231
keys Q; ok "Q leaves" shows 'prompt>'
start 80 24 "NO_COLOR=1 $open_run --theme light"
ok "NO_COLOR with a theme" shows '2 Flow'
ok "has no colours" unpainted '[0-9]*'
keys Q; ok "and leaves" shows 'prompt>'

# --- dlab alone ---
start 80 24 "${build@Q}/dlab"
ok "dlab alone shows the roadmap" shows '1 foundations'
keys Enter; ok "Enter opens the guide" shows 'echo: the request-response protocol'
keys / 'key TERMS' Enter; ok "/ searches it" shows 'match 1 of'
keys q; ok "q goes back to the roadmap" shows '4 consensus'
keys C-c; ok "ctrl-c leaves" shows 'prompt>'

# --- from the roadmap, in a learner's folder ---
"$build/dlab" new course --lang python > /dev/null 2>&1
start 100 32 "cd course && ${build@Q}/dlab"
ok "it opens the lesson" shows 'echo, part answer'
keys H; ok "it says what is next" shows 'Next: echo/one'
keys t; ok "t runs the part's tests, and shows the first failure" shows '"one" did not pass'
keys H; ok "and now it says why" shows 'Latest failure: echo/one'
keys o; ok "o opens that run" shows 'echo_ok echo=0'
keys H Right Right Right Right Right; ok "another lab" shows 'lamport: Lamport clocks'
keys x; ok "x plays a scene about it" shows 'Lamport clocks  1 of'
keys Q Enter; ok "it leaves" shows 'prompt>'

# A part that is done: the road, and the guide, go on at the next one.
(cd course && "$build/dlab" next chat > /dev/null; "$build/dlab" test chat -t room > /dev/null; python3 - <<'END'
import json, sqlite3
labs = json.load(open("dlab.json"))["labs"]
json.dump({"labs": {"chat": labs["chat"], "raft": labs["raft"]}}, open("dlab.json", "w"))
with sqlite3.connect(".dlab/progress.db") as db:
    db.execute("UPDATE tests SET passes = 1, last_verdict = 'PASS'")
    db.execute("DELETE FROM violations")
END
)
start 100 32 "cd course && ${build@Q}/dlab"
ok "the lesson begins where next does" shows 'chat, part causal'
keys H; ok "the roadmap begins where next does" shows 'Next: chat/causal'
keys Enter; ok "and the guide at that part" shows 'Part 2, causal'
keys Q Enter; ok "it leaves again" shows 'prompt>'

# --- killed ---
start 80 24 "sh -c 'echo \$\$ > pid; exec $work/dlab open tally'; echo ended=\$?"
ok "it is there" shows '2 Flow'
read -r drawing < "/proc/$(< pid)/task/$(< pid)/children"
kill -9 "$drawing"
ok "after a SIGKILL of what draws, the shell is back and is told" shows 'was killed by signal 9'
keys -l 'echo alive=$((1+1))'; keys Enter; ok "and echoes" shows 'echo alive='
ok "and works" shows 'alive=2'
ok "nothing is left" nothing_of_it

# --- other terminals ---
LANGUAGE_HERE=C start 80 24 "$work/dlab open tally"
ok "LANG=C draws" shows '2 Flow'
ok "in ASCII alone" bash -c '! LC_ALL=C grep -qP "[^\x00-\x7f]" shown'
keys Q
EXTRA='TERM=tmux-256color NO_COLOR=1' start 80 24 "$work/dlab open tally"
ok "NO_COLOR draws" shows '2 Flow'
ok "without a colour" no_match -P '\x1b\[[0-9;]*(3[0-7]|9[0-7]|38;)' styled
keys Q
EXTRA='TERM=tmux-256color' start 80 24 "$work/dlab open tally"
ok "colours draw" shows '2 Flow'
ok "with colours" grep -qP '\x1b\[[0-9;]*3[0-7]' styled
keys Q
EXTRA='TERM=xterm-without-entry' start 80 24 "$work/dlab open tally"
ok "a terminal without a terminfo entry gets the dashboard" shows '2 Flow'
keys Q
EXTRA='TERM=dumb' start 80 24 "$work/dlab open tally | grep ^verdict"
ok "TERM=dumb prints lines" shows 'verdict: '
EXTRA='TERM=vt100' start 80 24 "$work/dlab open tally"
ok "a vt100 draws" shows '2 Flow'
keys Q
close_terminal

# --- a test that is watched ---
start 100 30 "${build@Q}/dlab test raft -t log-rejoin --watch -- $python ${root@Q}/tests/wrong/raft/appends_without_prev_check.py; echo ended=\$?"
ok "it ends at the failure" shows 'a test failed. Press Q'
ok "with its verdict" shows 'expected  all nodes apply'
keys 2; ok "Flow is at the wrong event" shows 'apply term=1'
ok "the tests are a list" shows '✗   2 log-rejoin'
ok "with the points of this run" shows 'raft: 0 of 100 points'
keys Q; ok "the report follows" shows '0 of 1 tests passed'
ok "with the test's status" shows 'ended=1'

# --- a fork ---
start 100 30 "$work/dlab open .dlab/runs/tally.cut.sim.3.db"
ok "a stored run" shows '2 Flow'
keys ':' 'goto 30' Enter K; ok "a fault on a stored run asks" shows 'Fork the run at'
keys Enter; ok "it is live from there" shows 'LIVE'
ok "and the fault was done" shows 'n1 started again' # time goes on, so the crash itself scrolls out of view
keys u; ok "u takes it back" shows 'Undone: kill n1'
ok "from the run too" hasnt_now 'n1 was killed by the lab'
ok "with all that followed" hasnt_now 'n1 started again'
ok "and virtual time waits" shows 'PAUSED'
keys Space; ok "time goes on" shows 'playing'
keys Q Enter; ok "it leaves" shows 'prompt>'
close_terminal

# --- a run in which every text is hostile ---
python3 "$root/tests/cli/evil_run.py" .dlab/runs/tally.cut.sim.3.db evil.db
for view in cluster flow timeline logs operations score commands; do
	./dlab open evil.db --view $view --size 90x40 --still - > still 2> errors
	ok "hostile texts, $view: nothing steers" bash -c '[ -s still ] && ! LC_ALL=C grep -qP "[\x00-\x09\x0b-\x1f\x7f]|\xc2[\x80-\x9f]|\xe2\x80[\xaa-\xae\x8b]|\xe2\x81[\xa6-\xa9]" still'
	ok "hostile texts, $view: 40 lines" [ "$(wc -l < still)" = 40 ]
	./dlab open evil.db --view $view --still still.svg
	ok "hostile texts, $view: a safe picture" python3 "$root/tests/cli/check_export.py" svg still.svg
done > /dev/null
start 90 30 "$work/dlab open evil.db --view logs"
ok "hostile texts on a terminal" shows '4 Logs'
keys 2; ok "and the next view" shows 'seq'
keys 6; ok "and the next" shows 'verdict'
keys Q; ok "and out" shows 'prompt>'
close_terminal

# --- no terminal ---
./dlab open tally/cut > plain 2> errors < /dev/null
ok "no terminal: lines" has 'verdict: ' plain
ok "without escapes" no_match -P "\x1b" plain
./dlab open --plain .dlab/runs/tally.cut.sim.3.db | head -1 > one
ok "a reader that leaves early" [ -s one ]
./dlab open --home --still - > still; ok "--home --still shows the roadmap" has 'Next: ' still
mkdir empty; (cd empty && "$build/dlab" open --home --still ../still.svg)
ok "also where there is no run" has 'foundations' still.svg
./dlab open nosuchrun 2> errors; ok "no such run is said" has 'nosuchrun' errors
ok "no process is left" nothing_of_it
finish
