#!/usr/bin/env python3
"""`dlab check` reads histories as Jepsen, Knossos, Porcupine and Elle write them, and refuses bad input clearly."""
import json
import os
import subprocess
import tempfile
import unittest

from harness import DLAB, main

PASS = "✓✓✓✓✓"


def event(process, kind, f, value):
    return f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n"


def op(process, f, value, outcome="ok"):
    return event(process, "invoke", f, value) + event(process, outcome, f, value)


def read(process, result, argument="nil"):
    return event(process, "invoke", "read", argument) + event(process, "ok", "read", result)


def txns(*bodies):
    return "".join(op(i, "txn", f"[{body}]") for i, body in enumerate(bodies))


def json_lines(*events):
    return "".join(json.dumps(dict(zip(("process", "type", "f", "value"), e))) + "\n" for e in events)


def json_register(written, seen):
    return json_lines((0, "invoke", "write", written), (0, "ok", "write", written),
                      (1, "invoke", "read", None), (1, "ok", "read", seen))


def run(history, *options, path="-"):
    done = subprocess.run([DLAB, "check", path, *options], input=history.encode(), capture_output=True, timeout=120,
                          env={**os.environ, "LC_ALL": "C.UTF-8"}, check=False)
    return done.returncode, (done.stdout + done.stderr).decode()


class Histories(unittest.TestCase):
    def check(self, history, marks, *options, says=""):
        status, out = run(history, *options)
        found = "".join(line[2] for line in out.splitlines() if line.startswith("  ") and line[2] != " ")
        self.assertEqual((status, found), (int("-c" in options and marks != "✓"), marks), history[:2000] + out)
        self.assertIn(says, out)

    def refused(self, history, says, *options):
        status, out = run(history, *options)
        self.assertEqual(status, 2, out)
        self.assertIn(says, " ".join(out.split()))

    def test_offsets_have_64_bits(self):
        def log(sent, polled):
            return (event(0, "invoke", "send", "[[:send 1 7]]") + event(0, "ok", "send", f"[[:send 1 [{sent} 7]]]") +
                    event(1, "invoke", "poll", "[[:poll]]") + event(1, "ok", "poll", f"[[:poll {{1 [[{polled} 7]]}}]]"))
        for offset in (10**18, 2**63 - 1, 2 - 2**63):
            self.check(log(offset, f"{offset}N"), "✓", "-c", "complete")
            self.check(log(offset, offset - 1), "✗", "-c", "consistent", says=str(offset - 1))
        for offset in (2**63, "1.5", "1/2", "##Inf"):
            self.refused(log(offset, 1), "offsets that are integers")
            self.refused(log(1, offset), str(offset))

    def test_sums_beyond_18_digits(self):
        bank = "-m", "bank", "-c", "constant-total"
        self.check(read(0, f"[{2**62} 1]") + read(0, f"[{2**62 + 1} 0]"), "✓", *bank)
        self.check(read(0, f"[{2**62} 1]") + read(0, f"[{2**62} 0]"), "✗", *bank)
        self.refused(read(0, f"[{2**62} {2**62}]"), "64 bits", *bank)
        counter = "-m", "counter", "-c", "linearizable", "--initial", str(10**18 - 1)
        self.check(op(0, "add", 1) + read(0, 10**18), "✓", *counter)
        self.check(op(0, "add", 1) + read(0, 9 * 10**18), "✗", *counter)

    def test_no_number_equals_a_string(self):
        for number in ("-1/3", "1.0E-5", "1E+30M", "##-Inf", f"{2**70}N"):
            self.check(op(0, "write", number) + read(0, number), PASS)
            self.check(op(0, "write", number) + read(0, f'"{number}"'), "✗", "-c", "linearizable")

    def test_unknown_write_may_take_effect_late(self):
        writes = op(0, "write", 1) + op(0, "write", 2, "info")
        self.check(writes + read(1, 1) + read(2, 2), PASS)
        self.check(writes + read(0, "nil") + read(0, 1) + read(2, 2), "✗✗✗✗?", says="unknown outcome")

    def test_convergence(self):
        writes = op(0, "write", 1) + op(0, "write", 2)
        self.check(writes + read(1, 2) + read(2, 1), "✗✓✓✓?", says="had not converged")
        self.check(writes + read(1, 2) + read(0, 1), "✗✗✗✗✗", says="final reads below differ")
        self.check(op(0, "add", 2) + read(0, 4) + read(1, 4), "✗", "-c", "eventual")

    def test_equal_values(self):
        for written, seen in [("{:a 1, :b 2}", "{:b 2, :a 1}"), ("#{1 2}", "#{2 1}"), ("10", "1e1"), ("1.50M", "1.5"),
                              ("{#{1 2} [#{:a :b}]}", "{#{2 1} (#{:b :a})}"), ('"a\nb"', r'"\u0061\nb"'),
                              (f"{2**64 - 1}N", 2**64 - 1), ("##Inf", "##Inf"), ("#_ 1 #_ #_ 2 3 4", "+4")]:
            self.check(op(0, "write", written) + read(1, seen), "✓", "-c", "linearizable")
        self.check(json_register({"a": 2**70, "b": float("inf")}, {"b": float("inf"), "a": 2**70}), PASS)

    def test_different_values(self):
        for written, seen in [("[1 2]", "[2 1]"), (2**64, 2**64 + 1), ("0.1M", "0.10000000000000000001M"),
                              ("true", '"true"'), (2**64, f'"{2**64}"'), (-2**63, "nil"), ("{1 2}", "{2 1}")]:
            self.check(op(0, "write", written) + read(1, seen), "✗", "-c", "linearizable")

    def test_keys(self):
        self.check(op(0, "write", "[0 1]") + op(0, "cas", "[0 [1 2]]") + read(1, "[0 2]", "[0 nil]"), PASS, says="(kv)")
        fields = op(0, "write", '1 :key "a"') + op(0, "write", '2 :key "b"') + read(1, 1, 'nil :key "a"')
        self.check(fields, PASS)
        self.check(fields, PASS, "-m", "register")
        ambiguous = op(0, "write", "[0 1]") + op(0, "write", "[1 1]") + read(1, "[0 1]")
        self.check(ambiguous, "✗", "-c", "linearizable", says="--model kv")
        self.check(ambiguous, PASS, "-m", "kv")
        self.check(op(0, "add", "[0 1]") + op(0, "add", "[1 5]") + read(1, "[0 1]", "[0 nil]"), PASS, says="(counter)")

    def test_layout(self):
        log = "0\t:invoke\t:write\t6\n0\t:ok\t:write\t6\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t6\n"
        edn = op(0, "write", 6) + read(1, 6)
        for history in (edn, f"[{edn}]", edn.replace("{", "#jepsen.history.Op{"), json_register(6, 6), log):
            for prefix in ("", "\ufeff", "; comment\n", "\n\n# comment\n", "// comment\n"):
                self.check(prefix + history.replace("\n", "\r\n\r\n") + "; end", PASS, says="2 operations")
        self.check(edn + event(":nemesis", "info", "slow", "{:delay ##Inf}"), PASS)
        logged = "".join(f"INFO  jepsen.util - {line}\n" for line in ["starting", *log.splitlines()])
        self.check(logged + ":nemesis\t:info\t:start\tnil\n", PASS, says="Skipped line 1,")
        self.check(logged.replace(":read\t6", ":read\t7"), "✗✗✗✗✗", says="lines 4, 5")

    def test_all_failed(self):
        self.check(op(0, "write", 1, "fail"), "✓", "-c", "linearizable", says="All operations failed")

    def test_knossos_conventions(self):
        self.check(read(0, 0), "✗✗✗✗✗", says="--initial")
        self.check(read(0, 0), PASS, "--initial", "0")
        self.check(op(0, "write", 1) + read(0, "nil"), PASS, "--ignore-nil-reads")
        handover = op(0, "acquire", "nil") + op(1, "release", "nil")
        self.check(handover, PASS, "-m", "mutex")
        self.check(handover, "✗", "-m", "lock", "-c", "linearizable")

    def test_append(self):
        start = op(0, "put", '"t" :key "k"') + op(0, "append", '"u" :key "k"') + op(0, "get", '"" :key "other"')
        self.check(start + op(0, "get", '"tu" :key "k"'), PASS, "-m", "kv")
        self.check(start + op(0, "get", '"ut" :key "k"'), "✗", "-c", "linearizable")

    def test_set(self):
        adds = op(0, "add", 1) + op(0, "add", 2) + op(0, "add", 3, "fail")
        self.check(adds + read(1, "[2 1]"), "✓✓")
        self.check(adds + read(1, "#{1}") + read(1, "#{1 2}"), "✗✓", says="stale read")
        self.check(adds + read(1, "#{1}"), "✗✗", says="1 element lost; the final read lacks 2")
        self.check(adds + read(1, "#{1 2 3}"), "✗✗", says="adds 3 (failed)")
        self.check(adds + read(1, "#{1 2 9}"), "✗✗", says="no client had added 9")

    def test_bank(self):
        start = read(0, "{0 5, 1 5}") + op(0, "transfer", "{:from 0 :to 1 :amount 6}")
        self.check(start + read(1, "{0 -1, 1 11}"), "✓✗")
        self.check(start + read(1, "{0 5, 1 11}"), "✗✓", says="adds up to 16, not 10")
        self.check(start, "✗✓", "--initial", "100")

    def test_transactions_on_lists_and_registers(self):
        for write, one in ((":append", "[1]"), (":w", "1")):
            wx, wy, x, y = f"[{write} :x 1]", f"[{write} :y 1]", f"[:r :x {one}]", f"[:r :y {one}]"
            no_x, no_y, wx2 = "[:r :x nil]", "[:r :y nil]", f"[{write} :x 2]"
            self.check(txns(wx), PASS)
            self.check(txns(wx, no_x), "✗✓✓✓✓", says="T2 completed before T1 began")
            self.check(txns(no_x + wy, no_y + wx), "✗✗✓✓✓", says="T1 read key x and missed T2's 1 (rw)")
            self.check(txns(wx, wy, x + no_y, y + no_x), "✗✗✗✓✓", says="G-nonadjacent")
            self.check(txns(wx + wy, x + no_y), "✗✗✗✓✓", says="G-single")
            self.check(txns(no_x + wx, no_x + wx2), "✗✗✗✓✓", says="lost update")
            self.check(txns(wx + no_x), "✗✗✗✓✓", says="internal")
            self.check(txns(wx + y, wy + x), "✗✗✗✗✓", says="G1c")
            self.check(txns(wx + wx2, x), "✗✗✗✗✓", says="G1b")
            self.check(op(0, "txn", f"[{wx}]", "fail") + txns(x), "✗✗✗✗✓", says="G1a")
            self.check(txns(x), "✗✗✗✗✗", says="no transaction wrote 1 to key x")
            self.check(f"{{:type :ok :value [{x}]}} {{:type :ok :value [{wx}]}}", PASS)
        self.check(txns("[:w 0 1]", "[:w 0 1]", "[:w 0 2]", "[:r 0 1]"), "✗????", says="line 4 repeats a value")

    def test_long_failing_history(self):
        history = "".join(op(i % 5, "write", i) + read((i + 1) % 5, i) for i in range(1, 5001))
        self.check(history + read(1, 1), "✗✗✗✗?", says="lines 20001, 20002 client 1 reads 1")
        self.check(op(0, "add", 1) * 500 + read(1, 7) + read(1, 500), "✗", "-c", "linearizable", says="1 reads 7")

    def test_many_unknown_outcomes(self):
        """To refute a history, an exact search tries every subset of the timed-out writes."""
        def history(timeouts, last_read):
            return ("".join(op(i, "write", i, "info") + op(50, "write", i) + read(51, i) for i in range(timeouts)) +
                    op(50, "write", 98) + event(50, "invoke", "write", 99) + read(51, 99) + read(52, last_read) +
                    event(50, "ok", "write", 99))
        self.check(history(40, 98), "✗", "-c", "linearizable", says="client 52 reads 98")
        self.check(history(40, 7), "✓", "-c", "linearizable")
        # A timed-out write takes effect at most once.
        self.check(history(11, 7) + op(51, "write", 100) + read(52, 7), "✗", "-c", "linearizable")

    def test_overview_of_many_clients_is_short(self):
        history = "".join(op(i // 2, "write", i) + read(i // 2, i) for i in range(200))
        self.check(history + read(99, 198), "✗✗✗✗?", says="client 99 reads 198")
        history += op(98, "write", 200) + op(99, "write", 201) + read(98, 201) + read(99, 200)
        self.check(history, "✗????", says="after a short check")
        self.check(history, "✓", "-c", "causal")

    def test_argument_reported_on_completion(self):
        write = event(0, "invoke", "write", "nil") + event(0, "ok", "write", 5)
        self.check(write + read(1, 5), PASS)
        self.check(write + read(1, "nil"), "✗", "-c", "linearizable", says="client 0 writes 5")

    def test_a_reply_repeats_its_request(self):
        def txn(asked, done):
            return event(0, "invoke", "txn", asked) + event(0, "ok", "txn", done)
        asked = "[[:append 1 5] [:r 1 nil]]"
        self.check(txn(asked, "[[:append 1 5] [:r 1 [5]]]"), PASS)
        for done in ("[]", "[[:append 1 5]]", "[[:append 1 5] [:append 1 [5]]]", "[[:append 1 6] [:r 1 [6]]]",
                     "[[:append 1 5] [:r 2 nil]]", "[[:r 1 nil] [:append 1 5]]"):
            self.check(txn(asked, done), "✗✗✗✗✗", says="other steps")
        self.check(txn("[[:w 1 5]]", "[]"), "✗", "-c", "read-atomic", says="other steps")
        for left_to_client in ("nil", "[]", "[[:w 1 nil]]"):
            self.check(txn(left_to_client, "[[:w 1 5]]"), PASS)
        for done in ("[[:send 2 [0 7]]]", "[[:send 1 [0 8]]]"):
            self.refused(event(0, "invoke", "send", "[[:send 1 7]]") + event(0, "ok", "send", done), "the same key")
        self.refused(read(0, "[2 nil]", "[1 nil]"), "line 2: expected the key that was invoked")

    def test_limits(self):
        self.refused(event(0, "invoke", "write", "#_ " * 10**6 + "1"), "nesting limit of 100")
        self.refused('{"value":' + "[" * 10**6, "nesting limit of 100")
        self.refused(txns("[:r 0 nil]" * 1001), "limit of 1000 steps")
        with tempfile.NamedTemporaryFile() as sparse:
            sparse.truncate(257 << 20)
            self.assertIn("size limit of 256 MiB", run("", path=sparse.name)[1])

    def test_bad_input(self):
        self.refused(op(0, "write", 1)[:-3], 'line 2: a closing "}" is missing')
        self.refused(event(0, "invoke", "read", "nil") * 2, "before completing the one on line 1")
        self.refused("0 :invoke :read nil\n0 :okay :read 1\n", "line 2: expected the type")
        self.refused(txns("[:append 0 1]", "[:append 0 1]"), "line 4: expected each append")
        self.refused(op(0, "add", '"x"'), "expected integers", "-m", "counter")
        self.refused((op(0, "write", 1) + read(1, 2)).replace(":value", ":val"), 'no event has a "value" field')
        self.refused(read(0, 3), "expected a list", "-m", "list")
        self.refused(txns("[:w 0 1]"), "strict-serializable", "-c", "causal")
        self.refused("{\0:\0", "UTF-16")
        self.assertNotIn("\x1b", run(txns('[:r "\x1b[2J" "\x1bc"]'))[1])


if __name__ == "__main__":
    main()
