#!/usr/bin/env bash
# The commands that lead a learner along the road: next, guide, solution, reset, compare, plan.
#   tests/cli/learn.sh [BUILD]
source "$(dirname "$0")/tally.bash"
export PAGER=cat
dlab=$build/dlab

all_of() { # TEXT...: the output has them all
	local text
	for text in "$@"; do has "$text" || return 1; done
}
narrow() { [ "$(LC_ALL=C.UTF-8 wc -L < out)" -le "$1" ]; }

# --- next ---
ok 'without a workspace, next says how to get one' exits 0 "$dlab" next
ok 'as a command to type' all_of 'dlab new my-labs' 'dlab next'
ok 'looking makes no folder' test ! -e .dlab
"$dlab" new ws --lang python > /dev/null && cd ws || exit 2
ok 'next, at the beginning' exits 0 "$dlab" next
ok 'the first lab, its part, and what to type' all_of 'Now: test "one" of echo' 'Part "answer"' 'dlab guide echo answer' \
	'dlab test echo -t answer' 'dlab hint echo one' 'dlab guide 1'
ok 'next fits 60 columns' narrow 60
ok 'a test that fails' exits 1 "$dlab" test echo -t one
ok 'is next, with what it broke' exits 0 "$dlab" next
ok 'and no more introductions' all_of 'It failed last time, on this check: integrity: echo_ok'
ok 'the stage is known by now' hasnt 'dlab guide 1'
cp "$root/solutions/echo/python/echo.py" echo/
ok 'a part that is done' exits 0 "$dlab" test echo -t answer
ok 'leads to the next one' exits 0 "$dlab" next
ok 'the part odd' all_of 'Now: test "unknown-type" of echo' 'dlab test echo -t odd'
ok 'list says what is next, too' exits 0 "$dlab" list
ok 'by the same road' has 'Next: echo.'
python3 - <<'END'
import json
doc = json.load(open("dlab.json"))
del doc["labs"]["echo"]
json.dump(doc, open("dlab.json", "w"))
END
ok 'a lab that the workspace does without' exits 0 "$dlab" next
ok 'is not on its road' has 'of sockets'
ok 'an unknown lab is refused' exits 2 "$dlab" next ecko
ok 'asking for the lab' exits 0 "$dlab" next echo
ok 'brings it back with its code' all_of 'with your existing echo/echo.py' 'of echo'

# --- guide ---
ok 'guide alone lists what there is' exits 0 "$dlab" guide
ok 'the stages, their labs, the pages' all_of consensus raft-kv 'dlab guide protocol'
ok 'the list fits 80 columns' narrow 80
for word in 4 consensus; do
	ok "a stage by $word" exits 0 "$dlab" guide $word
	ok 'is its page' has '# Stage 4: consensus'
done
ok 'a part of a lab' exits 0 "$dlab" guide chat causal
ok 'is its heading, and what to type' all_of '## Part 2, causal' 'dlab test chat -t causal'
ok 'without the part before it' hasnt '## Part 1'
ok 'without the one after it' hasnt '## Part 3'
ok 'and no word on seeds' hasnt 'This part includes'
ok 'the last part' exits 0 "$dlab" guide chat crash
ok 'ends before what belongs to none' hasnt '## Tests'
ok 'a part with a randomized fault test' exits 0 "$dlab" guide spanner truetime
ok 'says how to run it briefly' all_of 'which runs 500 seeds' '-n 1'
ok 'a part whose name a test has, too' exits 0 "$dlab" guide lamport count-
ok 'is found by its word' has '## Part 1, count'
ok 'a mistyped part' exits 2 "$dlab" guide chat casual
ok 'gets the nearest one' all_of 'did you mean causal?' 'room, causal, total, crash'
ok 'a mistyped stage' exits 2 "$dlab" guide concensus
ok 'gets the nearest name' has 'did you mean consensus?'
ok 'a stage that there is not' exits 2 "$dlab" guide 12
ok 'one word too many' exits 2 "$dlab" guide 4 raft
ok 'how to find a mistake' exits 0 "$dlab" guide debugging
ok 'a search ignores case, and needs no quotes' exits 0 "$dlab" guide --search FENCING token
ok 'it names the lesson and quotes it' all_of 'dlab guide lock' 'fencing token'
ok 'the command that it prints works' exits 0 "$dlab" $(grep -m1 '^dlab guide lock .' out | cut -d' ' -f2-)
ok 'and shows the phrase' grep -qi fencing out
ok 'the manual is searched too' exits 0 "$dlab" guide --search Shift-Tab
ok 'by topic' has 'dlab guide dashboard'
ok 'no match' exits 1 "$dlab" guide --search 'zebra crossing'
ok 'an empty search' exits 2 "$dlab" guide --search ' '
ok 'all messages' exits 0 "$dlab" guide protocol --raw
python3 -c 'import re, sys; print(re.search(r"```python\n(.*?)```", sys.stdin.read(), re.S).group(1))' < out > by_hand.py
ok 'its node passes' exits 0 "$dlab" test echo -t three-nodes -t unknown-type -t garbage -- "$python" by_hand.py
ok 'its timer goes off' exits 0 "$dlab" replay echo/garbage --type state
ok 'and it reports' has 'beats=2'

# --- solution ---
cd "$work" && rm -rf ws && "$dlab" new ws --lang c > /dev/null && cd ws || exit 2
ok 'dlab run builds what it starts' exits 0 "$dlab" run echo -n 1 -f sim
ok 'and it stands' has 'init_ok'
ok 'a solution must be earned' exits 1 "$dlab" solution exactly-once
ok 'it says what is open, and who helps' all_of 'calm has not passed' 'dlab hint exactly-once calm' '--anyway'
ok 'or wanted' exits 0 "$dlab" solution exactly-once --anyway
ok "in the workspace's language, with its reasons" all_of 'a solution in C' 'exactly-once.c, ' '#define DLAB_IMPLEMENTATION'
ok 'without the marks of comments' hasnt '/* exactly-once'
ok 'what stands between < and > is text' exits 0 "$dlab" solution exactly-once --anyway --lang python
ok 'and is there' has 'A key is <front>-<life>-<number>'
ok 'in another language, where there is none' exits 0 "$dlab" solution chat --anyway --lang go
ok 'which is said' has 'no reference solution in Go; this one is in Python'
ok 'as it is' exits 0 "$dlab" solution echo --anyway --raw
ok 'byte for byte' cmp out "$root/solutions/echo/c/echo.c"
ok 'no such lab' exits 2 "$dlab" solution ecko

# --- reset ---
echo '/* mine */' >> echo/echo.c
ok 'a lab can be reset' exits 0 "$dlab" reset echo
ok 'what was there has a name' all_of 'kept in echo.old/'
ok 'and is there' grep -q mine echo.old/echo.c
ok 'the starter is' no_match mine echo/echo.c
ok 'once more' exits 0 "$dlab" reset echo
ok 'nothing is overwritten' all_of 'kept in echo.old2/'
ok 'the first one is still there' grep -q mine echo.old/echo.c
ok 'it can be built' exits 1 "$dlab" test echo -t one
rm -r echo
ok 'also when there is nothing any more' exits 0 "$dlab" reset echo
ok 'then nothing is kept' hasnt kept
sed -i 's|"bin/echo"|"bin/mine"|' dlab.json
ok 'a command of their own' exits 0 "$dlab" reset echo
ok 'is mentioned' has 'dlab.json has a custom command for echo'
ok 'a mistyped lab' exits 2 "$dlab" reset ecko
ok 'elsewhere' exits 2 env -C "$work" "$dlab" reset echo

# --- compare ---
cd "$work" && rm -rf ws && "$dlab" new ws --lang python > /dev/null && cd ws || exit 2
ok 'nothing has passed' exits 2 "$dlab" compare raft
ok 'there is nothing to compare' has 'dlab test raft'
sed 's/^HEARTBEAT_MS = .*/HEARTBEAT_MS = 35/' "$root/solutions/raft/python/raft.py" > raft/raft.py
ok 'a node that sends more' exits 0 "$dlab" test raft -t log-messages -t log-agree
ok 'beside the others' exits 0 "$dlab" compare raft
ok 'what its judge has measured, and more' all_of 'raft/log-messages' 'messages per command (<=' 'lines of code' 'median latency'
python3 - <<'END' > figures
import re
text = open("out").read()
rows = re.search(r"idle messages.*\n((?:  .*\n)+)", text).group(1)
value = {row.split()[0]: float(row.split()[-1]) for row in rows.splitlines()}
print(len(value) >= 2 and value["yours"] > 1.2 * value["Python"])
END
ok 'its heartbeats are seen' has True figures
ok 'by another test' exits 0 "$dlab" compare raft -t log-agree
ok 'that one' has 'raft/log-agree'
ok 'the reference passes the efficiency test' exits 0 "$dlab" test raft -t log-messages -- \
	python3 "$root/solutions/raft/python/raft.py"
sed 's/"type": "append_entries"/&, "padding": "x" * 200/' "$root/solutions/raft/python/raft.py" > raft/raft.py
ok 'a node with larger messages passes another' exits 0 "$dlab" test raft -t log-agree
ok 'a test with equal figures is passed over' exits 0 "$dlab" compare raft
ok 'for one in which the designs differ' has 'raft/log-agree'
ok 'nothing is left' bash -c '! ls -d "$TMPDIR"/dlab-compare.* 2> /dev/null'
ok 'no such test' exits 2 "$dlab" compare raft -t none

# --- compare --protocols ---
cd "$work" || exit 2
ok 'protocols are compared without a workspace' exits 0 "$dlab" compare --protocols consensus --seeds 1 --json
python3 - <<'END' > figures
import json
rows = json.load(open("out"))["results"]
labs = ("raft-kv", "paxos", "vr", "zab")
print([(row["lab"], row["nodes"]) for row in rows] == [(lab, n) for n in (3, 5) for lab in labs]
      and all(row["commit_latency_ms"]["median"] == 20  # one round trip
              and 2 <= row["messages_per_commit"]["median"] / (row["nodes"] - 1) <= 4
              and 150 < row["failover_ms"]["median"] < 2000 for row in rows)
      and all(three["peak_requests_per_second"]["median"] > five["peak_requests_per_second"]["median"] > 0
              for three, five in zip(rows, rows[len(labs):])))
END
ok 'each protocol commits in one round trip, and fails over after its timeout' has True figures
ok 'as a table' exits 0 "$dlab" compare --protocols consensus --seeds 1
ok 'VR needs a prepare and a reply per backup, and fails over soon after its 300 ms timeout' \
	grep -qE '^VR +3 +4 +20 +20 +340 +6[0-9][0-9]$' out
ok 'the table fits 80 columns' narrow 80
ok 'the comparison makes no folder' test ! -e .dlab
ok 'the BFT protocols, at one size' exits 0 "$dlab" compare --protocols bft --nodes 4
ok 'PBFT: 2n(n - 1) and a tenth of a checkpoint, then view_change and new_view' grep -qE '^PBFT +4 +25.2 +30 +12 ' out
ok 'Tendermint: (2n + 1)(n - 1), then two rounds of nil votes' grep -qE '^Tendermint +4 +27 +30 +18 ' out
ok 'HotStuff: 8(n - 1), then one new_view from each other replica' grep -qE '^HotStuff +4 +24 +70 +2 ' out
ok 'this table fits too' narrow 80
ok 'the other sizes are left out' test "$(grep -c '^PBFT' out)" = 1
ok 'a size that the group does not have' exits 2 "$dlab" compare --protocols bft --nodes 5
ok 'its sizes are named' has '4, 7 or 13'
ok 'an unknown group' exits 2 "$dlab" compare --protocols gossip
ok 'the known groups are named' has consensus
ok 'a group and a lab' exits 2 "$dlab" compare raft --protocols consensus
ok 'no seeds' exits 2 "$dlab" compare --protocols consensus --seeds 0
ok 'JSON needs a group' exits 2 "$dlab" compare raft --json

# --- plan ---
cd "$work" || exit 2
for months in 6 12; do
	ok "$months months" exits 0 "$dlab" plan --all --months $months --from 2027-01-04
	ok "have $((months * 52 / 12)) weeks" test "$(grep -c '^## Week' out)" = $((months * 52 / 12))
	"$dlab" list --json | python3 -c 'import json, sys; [print("**%s**" % l["id"]) for l in json.load(sys.stdin)["labs"]]' > labs
	ok 'with all labs' bash -c 'while read -r lab; do grep -qF "$lab" out || exit 1; done < labs'
	ok 'a project for each stage' test "$(grep -c 'Stage . project' out)" = "$("$dlab" list | grep -c '^Stage ')"
	ok 'and all points in the end' has "Goal: $(($(wc -l < labs) * 100)) points"
done
ok 'a calendar' exits 0 "$dlab" plan --months 12 --from 2027-01-04 --as ical
cat > calendar.py <<'END'
import re, sys
data = open("out", "rb").read()
lines = data.split(b"\r\n")
assert lines.pop() == b"" and not any(b"\n" in line or b"\r" in line for line in lines), "lines end in CR LF"
assert max(map(len, lines)) <= 75, "lines are folded"
[line.decode() for line in lines]  # never inside a character
text = data.replace(b"\r\n ", b"").decode().split("\r\n")
assert text[:2] == ["BEGIN:VCALENDAR", "VERSION:2.0"] and text[-2] == "END:VCALENDAR"
assert all(re.match(r"[A-Z-]+(;[A-Z]+=[A-Z]+)?:", line) for line in text[:-1]), "each line is a property"
uids = [line for line in text if line.startswith("UID:")]
assert len(uids) == len(set(uids)) == text.count("BEGIN:VEVENT") == 52
assert all(re.fullmatch(r"UID:[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}", uid) for uid in uids)
assert "DTSTART;VALUE=DATE:20270104" in text and "DTEND;VALUE=DATE:20270111" in text
assert not re.search(r"(?<!\\)[;,]", next(line for line in text if line.startswith("DESCRIPTION:"))), "text is escaped"
print("\n".join(uids))
END
ok 'by RFC 5545' python3 calendar.py > uids
"$dlab" plan --months 12 --from 2027-01-04 --as ical > out
ok 'the same plan has the same events' bash -c 'python3 calendar.py | cmp - uids'
ok 'no such day' exits 2 "$dlab" plan --from 2027-02-30
ok 'no day' exits 2 "$dlab" plan --from tomorrow
ok 'too short' exits 2 "$dlab" plan --months 1
cd ws || exit 2
python3 - <<'END'
import json, sqlite3
labs = json.load(open("dlab.json"))["labs"]
json.dump({"labs": {"echo": labs["echo"], "raft": labs["raft"]}}, open("dlab.json", "w"))
db = sqlite3.connect(".dlab/progress.db")
for test in "one three-nodes ids-out-of-order long-line unicode unknown-type garbage storm".split():
    db.execute("INSERT OR REPLACE INTO tests VALUES('echo', ?, 1, 1, 1, 'PASS', '', 1, 1)", [test])
db.commit()
END
ok 'of two labs, one is done' exits 0 "$dlab" plan
ok 'it is left out' hasnt '**echo**'
ok 'and counts' has 'Goal: 200 points'

cd "$work" || exit 2
finish
