#!/bin/sh
# Runs in the virtual machine. The client measures both networks without faults, and then again under delay and loss.
cd "$(dirname "$0")" || exit 1
log=/tmp/compose.log
: >$log
await_exits() {
	until [ "$(grep -c 'client exited' $log)" -ge "$1" ] || grep -q '^dlab' $log; do sleep 1; done
}
{
	await_exits 1
	printf '%s\n' 'delay client > server 400ms' 'loss client > server 30%' 'start client'
	await_exits 2
} | dlab run --compose --store /tmp/compose.db >>$log 2>&1
grep -v ' > ' $log
sed -n 's/.*measured \(.*\): \([0-9]*\) lost, fastest \([0-9]*\) ms.*/\1 \2 \3/p' $log | awk '
	{ print $1 ": " $2 " of 100 lost, fastest round trip " $3 " ms" }
	NR <= 2 && $2 == 0 && $3 < 400 { good++ }
	NR > 2 && $2 >= 10 && $2 <= 55 && $3 >= 400 { good++ }
	END { exit good != 4 }'
