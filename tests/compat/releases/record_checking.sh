#!/usr/bin/env bash
# Records 6ac07510-checking.tar.xz for tests/cli/test_finished_labs.py, with a built source tree of release 0.7.0.
# It has that release's progress file, from a `dlab watch` that was stopped during the background storms of echo.
#   tests/compat/releases/record_checking.sh TREE
set -eu
tree=$(realpath "$1")
dlab=$tree/build/dlab
archive=$(realpath "$(dirname "$0")")/6ac07510-checking.tar.xz
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

"$dlab" new "$work" --main-path
cd "$work"
cp "$tree/solutions/echo/python/echo.py" echo/
"$dlab" watch < /dev/null > /dev/null &
until "$dlab" list | grep -q 'being checked' && [ -e .dlab/runs/sockets.one-line.proc.1.db ]; do sleep 1; done
sleep 5
kill $!
wait
"$dlab" list | grep 'being checked'
"$dlab" list --json > list.json
tar --owner=0 --group=0 --numeric-owner -cJf "$archive" .dlab/progress.db list.json
