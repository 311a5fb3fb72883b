#!/usr/bin/env python3
"""Driving a cluster by hand, and the settings of a live run: at the prompt, in the dashboard and in saved scenarios."""
import contextlib
import re
import sys
import tempfile
from pathlib import Path

from harness import DLAB, ROOT, dlab, tally
from learner_fixtures import ENV
from tmux_terminal import Terminal

ELECT = ["d", "d"]
FIGURE_8 = {  # the keys for each panel, and what its screen shows
    "a": (["W", "T", *ELECT, "d", "d", ":n1 propose x\r", "w", "1", "x", "x", "x", "1"],
          [r"n1 ★ leader term 1.* x", r"n2 .* x", r"n3 [^x\n]*\n"]),
    "b": (["K", "BTab", "T", *ELECT, "d", "d", ":n5 propose y\r", "w", "x", "x", "x", "x"],
          ["n1 ✗ down", r"n5 ★ leader term 2.* y", r"n4 [^y\n]*\n"]),
    "c": (["K", "Tab", "s", "T", "T", *ELECT, ":cut n1 n4\r", "d", "d", "d", "d"],
          [r"n1 ★ leader term 3.* x", r"n2 .* x", r"n3 .* x", r"n4 [^x\n]*\n"]),
    "d": (["K", "BTab", "s", "T", "T", *ELECT, "d", "d", "d"],
          [r"n5 ★ leader term 4.* y", r"n2 .* y .*was x", r"n3 .* y .*was x", r"n4 .* y"]),
}


def run(folder, script, *words, status=0):
    return dlab("run", *words, "--fabric", "sim", typed=script, cwd=folder, env=ENV, status=status)


def live_raft_is_the_papers(folder):
    script = "go 1s\nisolate leader\ngo 2s\nstate\n"
    assert run(folder, script, "raft").count('up      state role="leader"') == 2
    text = run(folder, script, "raft", "--set", "check_quorum=on", "--set", "pre_vote=on")
    assert "pre_vote=on check_quorum=on no_op=off" in text and text.count('up      state role="leader"') == 1, text
    assert 'no setting "prevote"' in run(folder, "", "raft", "--set", "prevote=on", status=2)
    assert "takes on or off" in run(folder, "", "raft", "--set", "pre_vote=no", status=2)
    assert "expected NAME=VALUE" in run(folder, "", "raft", "--set", "pre_vote", status=2)


def live_broadcast_needs_no_hub(folder):
    script = "kill n1\nn2 broadcast message=7\ngo 2s\nn3 read\n"
    assert "messages=[7]" in run(folder, script, "broadcast")
    assert "messages=[]" in run(folder, script, "broadcast", "--set", "hub=on")


def live_puts_overwrite(folder):
    script = "n1 put key=k value=1\ngo 100\nn2 put key=k value=2\ngo 100\nn3 get key=k\n"
    assert "values=[2]" in run(folder, script, "quorum")
    assert "values=[1,2]" in run(folder, script, "quorum", "--set", "overwrite=off")


def manual_mode_waits(folder):
    text = run(folder, "manual\ngo 5s\nfire n2\ngo 5s\nstate\n", "raft")
    assert text.count("candidate in term") == 1 and "n2   log: election timeout" in text, text
    assert "voted for" not in text and "in flight: n2 > n3 request_vote number 1" in text, text
    text = run(folder, "manual\ngo 5s\nmanual off\ngo 100\nstate\ngo 1s\n", "raft")
    assert text.index("5.100 s") < text.index("candidate in term 1") < text.index("won term"), text


def one_message_is_chosen(folder):
    text = run(folder, "manual\nfire n1\ngo 1s\nredeliver n1 > n2 request_vote number 1\n"
                       "lose n1 > n3 request_vote number 1\nstate\ndeliver n2 > n1\n", "raft")
    assert re.search(r"n1 +> n2 .*duplicate", text) and re.search(r"n1 +> n3 .*lost", text), text
    assert re.findall(r"in flight: (.*) number", text) == ["n1 > n2 request_vote", "n2 > n1 request_vote_ok"], text
    assert "won term 1 with the votes of n1 n2" in text, text
    for fault in ("delay 10s", "late * > * 10s", "hold n1 > n2 until released"):
        text = run(folder, f"{fault}\nfire n1 election\ngo 50\ndeliver n1 > n2\n", "raft")
        assert re.search(r"0\.050 n2 +log: voted for n1", text), text


def useless_steps_are_explained(folder):
    text = run(folder, "fire n1 alarm\ndeliver\nkill n2\nfire n2\nmanual off\n", "raft")
    for reason in ('no timer "alarm", only election', "no such message is in flight", "n2 is down", "already off"):
        assert reason in text, text
    assert "needs --fabric sim" in dlab("run raft", typed="fire n1\n", cwd=folder, env=ENV, status=2)


def a_node_on_two_sides_is_a_bridge(folder):
    text = run(folder, "partition n1 n2 | n2 n3 | n4\n", "echo", "-n", "4")
    assert re.findall(r"cut (\S+ > \S+)", text) == ["n1 > n3,n4", "n3 > n1,n4", "n4 > n1,n2,n3", "n2 > n4"], text


def the_scenario_of_figure_8_plays(folder):
    dlab("demo", ROOT / "tests/cli/figure-8-by-hand.scenario", "--check", cwd=folder, env=ENV)


@contextlib.contextmanager
def dashboard(folder, *words):
    with contextlib.closing(Terminal(folder / "tmux")) as terminal:
        terminal.start(folder, [DLAB, *words], 100, 28)
        yield terminal


def save(terminal):
    terminal.press("S", "Enter")
    terminal.wait("saved the scenario what-if.scenario")


def figure_8_is_built_with_keys(folder):
    with dashboard(folder, "run", "raft", "-n", "5", "--watch", "--fabric", "sim") as terminal:
        terminal.wait("Virtual time is paused")
        for panel, (keys, patterns) in FIGURE_8.items():
            terminal.press(*keys)
            terminal.wait(lambda screen: all(map(screen.has, patterns)), f"panel {panel}")
        terminal.press("u")
        terminal.wait(lambda screen: screen.has("Undone: deliver") and not screen.has("was x"), "the undo")
        terminal.press("d")
        terminal.wait("was x")
        save(terminal)
    text = dlab("demo what-if.scenario --plain", cwd=folder, env=ENV)
    assert re.findall(r"(n\d) +log: won term (\d)", text) == [("n1", "1"), ("n5", "2"), ("n1", "3"), ("n5", "4")], text
    assert "nothing to" not in text, text


def shows_after(folder, words, commands, *patterns):
    with dashboard(folder, "run", *words.split(), "--watch", "--fabric", "sim") as terminal:
        terminal.wait("Virtual time is paused")
        terminal.press(*(f":{command}\r" for command in commands.split("; ")))
        terminal.wait(lambda screen: all(map(screen.has, patterns)), " and ".join(patterns))


def the_experiment_is_told_in_order(folder):
    lines = ("n3 became leader in term 1", "n1 n2 n4 crashed", "client ▸ n3 +propose x +… waits", "n1 restarted",
             "reply of n3 +propose x +✓ index=1")
    shows_after(folder, "raft -n 5", "go 1s; crash n1,n2,n4; n3 propose x; go 1s; restart n1; go 1s",
                r"\s+".join(rf"\d\.\d{{3}} s  {line}" for line in lines))


def a_refused_vote_is_shown(folder):
    shows_after(folder, "raft -n 5", "go 1s; crash n1; n3 propose x; go 0.3s; crash n3; restart n1; go 1ms; "
                "fire n1 election; go 50ms", "n2 follower.*no: n1's log is old", "s  fire n1 election")


def gossip_shows_its_delay(folder):
    shows_after(folder, "broadcast -n 3", "isolate n3; n1 broadcast message=7; go 1.1s; heal; go 1s",
                r"n2 .*known after \d ms", r"n3 .*known after 1\d{3} ms", r"s  partition n1 n2 \| n3", "s  heal")


def random_loss_is_counted(folder):
    shows_after(folder, "broadcast -n 3", "loss 100%; n1 broadcast message=7; go 0.1s",
                "100%: 2 messages lost since then")


def a_quorum_is_strict_or_sloppy(folder):
    commands = "crash n2,n3; n1 put key=k value=1; go 1s; restart n2,n3; go 1s"
    shows_after(folder, "quorum -n 5 --set n=3", commands, "✓ done", "hints off to n2", "hints off to n3")
    text = run(folder, commands.replace("; ", "\n") + "\n", *"quorum -n 5 --set n=3 --set sloppy=off".split())
    assert "write quorum not reached" in text and "hint" not in text, text


def the_timeout_of_cap_is_a_setting(folder):
    script = "delay 500ms\nn1 cp_write value=1\ngo 4s\n"
    assert "timeout: no majority replied in 300 ms" in run(folder, script, "cap")
    assert "cp_write_ok" in run(folder, script, "cap", "--set", "timeout_ms=2000")


KEYS = "n1 put key=apple value=1; n1 put key=grape value=2; go 50ms; "
WHAT_IFS = [  # a lab, the commands, and what the first screen shows
    ("echo", "pause n1; n1 echo echo=a; go 1s; resume n1", "reply of n1 +echo a +✓ echo=a +after 1.0 s"),
    ("sockets -n 1", "n1 hello; kill n1; n1 again", "last received .*hello.*Connection refused"),
    ("exactly-once", "cut n1 > n2; n2 add delta=5; go 20s", "counter = 5", r"duplicate of n2-1-1.*\(\d+ times\)",
     r"\(outcome unknown\)"),
    ("cap -n 5", "partition n1 n2; n1 cp_write value=3; go 1s", "write 3: refused", "hears n4 n5"),
    ("lamport", "n1 lock; go 50ms; n2 lock; go 50ms", "HOLDS the lock", "waits for n1"),
    ("vector", "n1 event; crash n1; restart n1; go 1ms", r"n1 +│ +1 +│"),
    ("two-phase-commit", "n1 transfer from=2 to=3 amount=5; crash n1; go 1s", "n2 BLOCKED", "n3 BLOCKED"),
    ("shard -n 4", KEYS + "n1 leave node=n4; go 50ms", "grape: n4→n3", "n4 owns 0 %", "n3: took over grape from n4"),
    ("shard -n 4 --set strategy=hash --set spare=1", KEYS + "n1 join node=n4; go 50ms", "n3 +grape, from n1"),
    ("replication --set mode=chain", "crash n2; n1 write key=1 value=2; go 1s", "the client waits", "n3 tail"),
    ("raft -n 4", "manual; fire n1; fire n2; deliver n1 > n3; deliver n2 > n4; deliver; deliver", "n1, has 2 of 4",
     "n2, has 2 of 4", r"fire n2.*\n.*deliver \* > \*\n(?!.*deliver)"),
    ("swim -n 5", "cut n1 n2; go 2s; pause n3; go 1s; resume n3; go 1s", "no ack from n2, but an indirect probe",
     "n3: refutes that it is suspected", "n1: all 5 alive"),
    ("mapreduce -n 4", "n1 count pages=6; go 700ms; crash n2; go 9s", "m0 on n2 is lost", "ran again: .*m0"),
    ("crdt", "n1 add element=7; n1 add element=8; n1 remove element=7; go 500ms", r"n3 has \{8}", "✗ 7, tag n1.1"),
    ("pbft", "lie n1; all add amount=5; go 1s", r"n1 backup \(Byzantine\)", "n2 primary +no-op as #1 +add 5 as #2",
     "reply of n1 n2 n3 n4 +add 5", r"\A(?![\s\S]*primary in view 0)"),
    ("kafka", "go 1s; crash n2,n3; n1 send key=k msg=a; go 2s", "epoch 1, hidden", "replicas n1, too few"),
    ("kademlia -n 3", "n1 join id=0; n2 join id=900 via=n1; go 50ms; n1 put key=1 value=2; go 50ms",
     "n2, ID 900 +key 1 = 2 +b9: n1", "n3, not joined", "lookup of 1 asked n2"),
    ("election", "go 1s; partition n1 n2; go 2s", r"n1 follower +│ +n2", "n2 became leader"),
    ("vr -n 5", "crash n1 n2; go 3s", "✗[ ▶]n1 down", "✗ n2 down", "n3 primary"),
    ("topologies", "crash n3 n6; n1 broadcast overlay=ring value=1; go 3s",
     r"s  n1 n2 n7: delivered[\s\S]*bypassing[\s\S]*s  n4 n5: delivered"),
    ("saga", "n1 book trip=1 flight=20 hotel=20 car=5000; go 130ms; crash n2; go 1s; restart n2; go 2s",
     "20 seats sold", "20 free again +20 free again"),
    ("dag", "n1 collect rdd=3; go 1s; crash n3; n1 collect rdd=3; go 3s", "page 0 on n2.*sums 0 again", "page 1 again"),
    ("sidecar", "delay n2,n3,n4 > n1 2s; n1 call id=1 key=a idempotent=true; go 4s", "call 1 timed out ─*▶",
     r"1\.2\d+ s  reply of n1 .*✗"),
    ("quorum -n 3", "isolate n1; n1 put key=cart value=1; go 2s", r"0\.8\d+ s  reply of n1 .*✗ write quorum"),
    ("exactly-once", "cut n1 > n2; n2 add delta=5; go 125ms; crash n1; restart n1; heal; go 2s",
     "try 1.*▶ +new key: apply", "known key: skip"),
    ("lock", "n2 enqueue lock=a; n3 enqueue lock=a; go 1s; crash n2; go 3s", r"n2 .*token 4[^»\n]*\n", "token 5.*»"),
    ("three-phase-commit", "n1 transfer 0; go 1s; isolate n1; n1 transfer 0; go 1s",
     r"\n transfer (\S+) [\s\S]*\n transfer (?!\1)"),
    ("mapreduce", "n1 count pages=12; pause n3; go 7s", r"worker n[24] .*m1\*"),
    ("raft", "go 1s; load; isolate leader; go 8s; heal; go 1s", "s  partition", "s  heal", "stop load"),
]


def the_first_screen_answers(folder):
    for number, what_if in enumerate(WHAT_IFS):
        (folder / str(number)).mkdir()
        shows_after(folder / str(number), *what_if)


def a_dropped_message_leaves_the_list(folder):
    text = run(folder, "fire n1\nlose n1 > n2 request_vote number 1\nstate\n", "raft", "--latency", "20")
    assert re.findall(r"in flight: (.*) number", text) == ["n1 > n3 request_vote"], text


def a_saved_run_keeps_its_lab(folder):
    run(folder, "fire n1\nsave saved.scenario\n", "raft")
    assert "\nlab: raft\n" in (folder / "saved.scenario").read_text()


def only_keys_that_work_are_offered(folder):
    for fabric, is_offered in ("sim", True), ("proc", False):
        with contextlib.closing(Terminal(folder / fabric)) as terminal:
            terminal.start(folder, [DLAB, "run", "echo", "--watch", "--fabric", fabric], 100, 150)
            terminal.wait("reference solution")
            terminal.press("?")
            screen = terminal.wait(":quit!")
            assert [screen.has(key) for key in (":kill", ":manual", ":lie")] == [True, is_offered, False], screen.text


def a_branch_is_driven(folder):
    with dashboard(folder, "demo", "raft-election") as terminal:
        terminal.wait("Press PgDn")
        terminal.press("W", "Tab", "m")
        terminal.wait("fire timer: election")
        terminal.press("T", "w")
        terminal.wait("n2 > n1 request_vote term=1")
        terminal.press("d", "d")
        terminal.wait("n2 ★ leader +term 1")
        save(terminal)
    assert re.search("n2 +log: won term 1", dlab("demo what-if.scenario --plain", cwd=folder, env=ENV))


def a_failure_is_driven(folder):
    dlab("test", "raft", "-t", "log-rejoin", "-j", "1", "--", sys.executable,
         ROOT / "tests/wrong/raft/appends_without_prev_check.py", cwd=folder, env=ENV, status=1)
    with dashboard(folder, "open", "raft") as terminal:
        terminal.wait("PAUSED  failed")
        terminal.press(":goto 0.1s\r", "1", "T")
        terminal.wait("Fork the run at 0.0")
        terminal.press("Enter")
        terminal.wait("LIVE")
        terminal.press(":go 50ms\r")
        terminal.wait(r"simulated +(?!0\.0[0-4])[\d.]+ s +PAUSED")  # time ran until that command, so n1 may be deposed
        save(terminal)
    for run_file in folder.glob(".dlab/runs/*"):
        run_file.unlink()
    text = dlab("demo what-if.scenario --plain", cwd=folder, env=ENV)
    assert re.search(r"0\.0\d\d n1 +log: won term 1", text), text


def a_finished_test_is_continued_and_saved(folder):
    dlab("test", "echo", "-t", "one", "--seed", "1", "--", sys.executable, ROOT / "solutions/echo/python/echo.py",
         cwd=folder, env=ENV)
    with dashboard(folder, "run", "--from", "echo", "--watch") as terminal:
        terminal.wait("LIVE")
        terminal.press(":go 2s\r", ":n1 echo echo=later\r", ":go 1s\r", "1")
        sent = terminal.wait(r"✓ .*later").text
        save(terminal)
    time = re.search(r"(\d+\.\d+) s +client ▸ n1 +echo later", sent)[1]
    text = dlab("demo what-if.scenario --plain", cwd=folder, env=ENV)
    assert re.search(rf"{time} .*later", text), text


def main():
    for test in (live_raft_is_the_papers, live_broadcast_needs_no_hub, live_puts_overwrite, manual_mode_waits,
                 one_message_is_chosen, useless_steps_are_explained, a_node_on_two_sides_is_a_bridge,
                 the_scenario_of_figure_8_plays, figure_8_is_built_with_keys, a_branch_is_driven, a_failure_is_driven,
                 the_experiment_is_told_in_order, a_refused_vote_is_shown, gossip_shows_its_delay,
                 random_loss_is_counted, a_quorum_is_strict_or_sloppy, the_timeout_of_cap_is_a_setting,
                 the_first_screen_answers, a_dropped_message_leaves_the_list, a_saved_run_keeps_its_lab,
                 only_keys_that_work_are_offered, a_finished_test_is_continued_and_saved):
        if not sys.argv[1:] or test.__name__ in sys.argv[1:]:
            with tempfile.TemporaryDirectory(prefix="by-hand-") as folder:
                tally.attempt(test.__name__.replace("_", " "), test, Path(folder))
    tally.finish()


if __name__ == "__main__":
    main()
