#!/bin/sh
# Starts the newest installed PostgreSQL: the primary on n1, and a streaming replica on any other node.
set -e

# PostgreSQL refuses to run as root, or without an entry in /etc/passwd. In a new user namespace, any user and their
# files appear as the user nobody.
if [ "$1" != unshared ] && { [ "$(id -u)" = 0 ] || ! id -un >/dev/null 2>&1; }; then
	unshare --user true && exec unshare --user sh "$0" unshared
	echo "PostgreSQL refuses to run as root or as a user without a name, and user namespaces are not allowed here:" \
		"run dlab as another user"
	exit 1
fi

newest=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
PATH=${newest%/*}:$PATH
export TZ=UTC # or initdb makes thousands of system calls to identify the time zone
cd "$DLAB_DATA_DIR"

# Without the template databases, a replica has a third as much to copy.
create_primary() {
	initdb -D new -U postgres --auth trust --no-locale --no-sync --wal-segsize 1 >/dev/null
	printf 'host %s all all trust\n' all replication >new/pg_hba.conf
	postgres --single -D new -F -c exit_on_error=on -c log_checkpoints=off postgres >/dev/null <<-END
		UPDATE pg_database SET datistemplate = false
		DROP DATABASE template0
		DROP DATABASE template1
		CREATE TABLE lists (key int PRIMARY KEY, elements bigint[])
		CREATE TABLE register AS SELECT NULL::bigint AS value
		CREATE TABLE doctors (name text PRIMARY KEY, on_call bool)
	END
	cat >>new/postgresql.conf <<-END
		unix_socket_directories = ''
		shared_buffers = 4MB
		deadlock_timeout = 100ms
		lock_timeout = 500ms
		wal_retrieve_retry_interval = 500ms
		synchronous_commit = ${DLAB_CONFIG_synchronous_commit:-on}
		synchronous_standby_names = '${DLAB_CONFIG_synchronous_commit:+*}'
	END
}

create_replica() {
	until pg_isready -q -h "${DLAB_HOST_n1:?}" -U postgres; do sleep 0.5; done
	pg_basebackup -D new -h "$DLAB_HOST_n1" -U postgres --checkpoint fast --no-sync --write-recovery-conf \
		--create-slot --slot "$DLAB_NODE"
}

if [ ! -d data ]; then
	if [ "$DLAB_NODE" = n1 ]; then create_primary; else create_replica; fi
	mv new data
fi
exec postgres -D data -h "$DLAB_HOST"
