#!/bin/sh
# Starts the newest installed PostgreSQL, with the exercise's schema.
set -e

# PostgreSQL refuses to run as root, or without an entry in /etc/passwd. In a new user namespace, any user and their
# files appear as the user nobody.
# The schema is opened first, because the namespace may not be allowed to read another user's folder.
[ "$1" = unshared ] || exec <"${DLAB_EXERCISE:?}/schema.sql"
if [ "$1" != unshared ] && { [ "$(id -u)" = 0 ] || ! id -un >/dev/null 2>&1; }; then
	unshare --user true && exec unshare --user sh -c "$(cat "$0")" db.sh unshared
	echo "PostgreSQL refuses to run as root or as a user without a name, and user namespaces are not allowed here:" \
		"run dlab as another user"
	exit 1
fi

newest=$(printf '%s\n' /usr/lib/postgresql/*/bin/postgres | sort -V | tail -n 1)
PATH=${newest%/*}:$PATH
export TZ=UTC # or initdb makes thousands of system calls to identify the time zone
cd "$DLAB_DATA_DIR"

# Only `pay` can add a charge, and no service can delete one. An empty line would end the command early.
statements() {
	echo "CREATE USER shop; CREATE USER pay;"
	grep -v '^[[:space:]]*$'
	cat <<-END
		;
		GRANT ALL ON SCHEMA public TO PUBLIC;
		GRANT ALL ON ALL TABLES IN SCHEMA public TO PUBLIC;
		GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO PUBLIC;
		REVOKE INSERT, DELETE, TRUNCATE ON charges FROM PUBLIC;
		GRANT INSERT ON charges TO pay;
		SELECT order_id, amount, orders.id FROM charges, orders;
	END
}

if [ ! -d data ]; then
	initdb -D new -U postgres --auth trust --no-locale --encoding UTF8 --no-sync --wal-segsize 1 </dev/null >/dev/null
	echo 'host all all all trust' >new/pg_hba.conf
	cat >>new/postgresql.conf <<-END
		unix_socket_directories = ''
		shared_buffers = 4MB
		autovacuum = off
		bgwriter_delay = 10s
		wal_writer_delay = 10s
		log_checkpoints = off
		log_line_prefix = ''
	END
	statements | postgres --single -j -D new -F -c exit_on_error=on -c log_min_error_statement=panic \
		-c log_line_prefix='schema.sql: ' postgres >/dev/null
	mv new data
fi
exec postgres -D data -h "$DLAB_HOST"
