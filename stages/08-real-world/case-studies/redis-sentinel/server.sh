#!/bin/sh
# Starts Redis or its Sentinel. Both rewrite their configuration in a failover, so a restart keeps the file.
set -e
cd "$DLAB_DATA_DIR"

redis() {
	echo "appendonly yes"
	echo "appendfsync always"
	echo "repl-diskless-sync-delay 0"
	echo "min-replicas-to-write ${DLAB_CONFIG_min_replicas:-0}"
	echo "min-replicas-max-lag 2"
	[ "$DLAB_NODE" = n1 ] || echo "replicaof ${DLAB_HOST_n1:?} 6379"
}

# Sentinel would find the replicas itself, but it looks only every ten seconds.
sentinel() {
	echo "sentinel monitor main ${DLAB_HOST_n1:?} 6379 2"
	echo "sentinel down-after-milliseconds main 1000"
	echo "sentinel failover-timeout main 2000"
	echo "sentinel known-replica main ${DLAB_HOST_n2:?} 6379"
	echo "sentinel known-replica main ${DLAB_HOST_n3:?} 6379"
}

[ -f "$1.conf" ] || "$1" >"$1.conf"
if [ "$1" = redis ]; then set -- redis.conf; else set -- sentinel.conf --sentinel; fi
exec redis-server "$@" --bind "$DLAB_HOST" --protected-mode no
