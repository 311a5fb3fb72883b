#!/bin/sh
# Starts one of the exercise's services with Debian's Python, which has the packages for Redis and PostgreSQL.
set -e
cd "${DLAB_EXERCISE:?}"
if [ "$1" = pay ]; then export PGUSER=pay; else export PGUSER=shop; fi
exec /usr/bin/python3 -B -E -s -u "$1.py"
