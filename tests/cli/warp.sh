#!/usr/bin/env bash
# dlab warp: programs that know nothing of dlab, in virtual time. usage: warp.sh [BUILD]
# shellcheck source=tests/cli/tally.bash
. "$(dirname "$0")/tally.bash"

says() { # STATUS PATTERN COMMAND...: stdout and stderr match the extended regular expression
	local status=$1 pattern=$2 got
	shift 2
	"$@" >out 2>&1 </dev/null
	got=$?
	[ "$got" = "$status" ] && grep -Eq -e "$pattern" out || { echo "status $got:"; head -n 20 out; return 1; }
}
warp() { ./dlab warp "$@"; }
same() { # the same seed twice: the same bytes
	warp "$@" >first 2>&1
	warp "$@" >second 2>&1
	cmp first second
}

ok "an hour of sleep" timeout 600 ./dlab warp -- sleep 3600
ok "the program's output and status" says 7 '^out$' warp -- sh -c 'echo out; exit 7'
ok "a signal" says 143 'signal 15' warp -- sh -c 'kill $$'
ok "stdin" eval 'test "$(echo hello | ./dlab warp -- cat)" = hello'
ok "each seed begins at another instant" [ "$(warp -s 1 -- date +%N)" != "$(warp -s 2 -- date +%N)" ]
ok "no such program" says 3 'cannot start ./none: No such file' warp -- ./none
ok "no program" says 2 'command after --' warp sleep 1
ok "a program that does not end" says 1 'still running after 100 s' warp --limit 100 -- sleep 101

cat >bind.py <<'P'
import os, socket, sys
socket.socket(socket.AF_UNIX).bind(sys.argv[1] or os.urandom(8).hex())
if sys.argv[1] == "replaced":
    os.remove("replaced")
    open("replaced", "w").close()
P
for i in 1 2; do
	ok "a seed can reuse its socket name: run $i" warp -- "$python" bind.py ""
done
warp -- "$python" bind.py replaced
ok "a file that replaced the socket is kept" test -f replaced
"$python" bind.py taken
ok "a socket from another run is reported" says 1 'could not bind taken' warp -- "$python" bind.py taken
ok "and kept" test -S taken

cat >account.c <<'C'
#include <pthread.h>
#include <stdio.h>

static int balance;

static void *pay_in(void *log)
{
	int seen = balance;
	fprintf(log, "has %d\n", seen);
	fflush(log);
	balance = seen + 1;
	return NULL;
}

int main(void)
{
	pthread_t a, b;
	FILE *log = fopen("log", "w");
	pthread_create(&a, NULL, pay_in, log);
	pthread_create(&b, NULL, pay_in, log);
	pthread_join(a, NULL);
	pthread_join(b, NULL);
	printf("balance %d\n", balance);
	return balance != 2;
}
C
cc -pthread -o account account.c
ok "a race in C is found" says 1 'Seed [0-9]+ failed' warp --seeds 100 -- ./account
ok "its run is shown" has 'balance 1'
seed=$(sed -n 's/.*To reproduce: dlab warp --seed \([0-9]*\) -- .*/\1/p' out)
for i in 1 2 3; do
	ok "it comes back, $i" says 1 '^balance 1$' warp --seed "$seed" -- ./account
done
mv out of-one
ok "with two workers" says 1 "Seed $seed failed" warp --seeds 100 -j 2 -- ./account

cat >account.py <<'P'
import sys, threading, time

balance = 0

def pay_in():
    global balance
    for _ in range(3):
        seen = balance
        print("has", seen, file=sys.stderr, flush=True)
        balance = seen + 1

threads = [threading.Thread(target=pay_in) for _ in range(2)]
for t in threads:
    t.start()
for t in threads:
    t.join()
print("balance", balance, time.time())
sys.exit(balance != 6)
P
ok "a race in Python is found" says 1 'Seed [0-9]+ failed' warp --seeds 100 -- "$python" account.py
seed=$(sed -n 's/.*To reproduce: dlab warp --seed \([0-9]*\) -- .*/\1/p' out)
ok "it comes back to the byte" same --seed "$seed" -- "$python" account.py

cat >locks.py <<'P'
import sys, threading

a, b = threading.Lock(), threading.Lock()

def both(first, second):
    with first:
        print("has one", flush=True)
        with second:
            print("has both", flush=True)

threads = [threading.Thread(target=both, args=x) for x in ((a, b), (b, a))]
for t in threads:
    t.start()
for t in threads:
    t.join()
P
ok "two locks in different orders" says 1 'deadlock with seed' warp --seeds 100 -- "$python" locks.py
ok "what they wait in" has 'thread 3 is blocked in futex'
ok "whose turn it takes" says 1 '^  first thread 3 called write\("has one(\\n)?"\)$' warp --seeds 100 --why -- "$python" locks.py
ok "a failure that needs none" says 5 'without random thread switches' warp --why -- sh -c 'exit 5'
if installed go; then
	cat >race.go <<'G'
package main

import (
	"os"
	"sync"
	"time"
)

var balance int

func main() {
	var all sync.WaitGroup
	for i := 0; i < 2; i++ {
		all.Add(1)
		go func() {
			defer all.Done()
			time.Sleep(time.Millisecond)
			seen := balance
			os.Stderr.WriteString("looks\n")
			balance = seen + 1
		}()
	}
	all.Wait()
	os.Exit(2 - balance)
}
G
	go build -o race race.go
	ok "goroutines without a lock" says 1 'called write\("looks' warp --seeds 1000 --why -- ./race

	cat >busy.go <<'G'
package main

import (
	"fmt"
	"sync/atomic"
	"time"
)

func main() {
	var enough int32
	time.AfterFunc(200*time.Millisecond, func() { atomic.StoreInt32(&enough, 1) })
	laps := 0
	for atomic.LoadInt32(&enough) == 0 {
		laps += len(fmt.Sprint(true))
	}
	fmt.Println(laps)
}
G
	if go version | grep -Eq ' go1\.1[0-6]\b'; then
		skip "computation takes virtual time" "it needs Go 1.17 or later"
	else
		go build -o busy busy.go
		for seed in 1 4; do # with one processor, and with two
			ok "what Go computes takes time, the same in each run: seed $seed" same --seed $seed -- ./busy
		done
		tenths=$((10 * $(warp -- ./busy) / $(warp --slow 10 -- ./busy)))
		ok "a processor that is ten times slower does about a tenth" test "$tenths" -gt 70 -a "$tenths" -lt 140
	fi
	ok "a failure is repeated on it" says 1 'To reproduce: dlab warp --seed 1 --slow 10 ' warp --slow 10 --seeds 2 -- false
fi
ok "a sound program" says 0 '^All 5 seeds passed' warp --seeds 5 -- "$python" -c 'import time; time.sleep(600)'

cat >spin.c <<'C'
int main(void) { for (volatile long i = 0; i < 6000000000; i++); }
C
cc -o spin spin.c
cat >lock.c <<'C'
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static atomic_int turn;

static void *pass_on(void *me)
{
	for (int i = 0; i < 3; i++) {
		while (turn % 2 != *(int *)me)
			;
		getppid(); /* a call, at which it may lose its turn */
		turn++;
	}
	return NULL;
}

int main(void)
{
	pthread_t a, b;
	struct timespec t;
	int first = 0, second = 1;
	pthread_create(&a, NULL, pass_on, &first);
	pthread_create(&b, NULL, pass_on, &second);
	pthread_join(a, NULL);
	pthread_join(b, NULL);
	clock_gettime(CLOCK_MONOTONIC, &t);
	printf("%ld.%09ld\n", (long)t.tv_sec, t.tv_nsec);
	return 0;
}
C
cc -pthread -o lock lock.c
ok "who spins until another thread has done its part repeats, too" same --seed 3 -- ./lock
ok "and there is no doubt of that" no_match "may not be reproducible" first
ok "what does not repeat is said" says 0 'may not be reproducible: the program computed' warp -- ./spin

if [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then
	chmod 755 . && chmod 666 log
	ok "for an ordinary user, too" says 0 '^65534$' setpriv --reuid=65534 --regid=65534 --clear-groups \
		./dlab warp -- sh -c 'sleep 60; id -u'
else
	skip 'for an ordinary user, too' 'it needs root and setpriv'
fi

finish
