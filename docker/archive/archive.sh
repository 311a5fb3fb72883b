#!/usr/bin/env bash
# Adds libraries and their licences to an installation in TREE, and packs it as TREE followed by SUFFIX.
# usage: archive.sh TREE SUFFIX
set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C
here=$(cd "$(dirname "$0")" && pwd)
tree=$1 suffix=$2
licences=$tree/lib/dlab/licenses
# dlab opens these at run time, so ldd does not list them.
OPENED=(libarchive.so.13 libcurl.so.4 libmicrohttpd.so.12 libqrencode.so.4 libyaml-0.so.2)
CERTIFICATES=/etc/ssl/certs/ca-certificates.crt

# Every library that dlab needs, directly or through another one.
libraries() {
	local opened=() name
	for name in "${OPENED[@]}"; do
		opened+=("$(cc -print-file-name="$name")")
	done
	printf '%s\n' "${opened[@]}"
	ldd "$tree/bin/dlab" "${opened[@]}" | awk '$2 == "=>" { print $3 }'
}

# With a merged /usr, dpkg may know a file under either of two paths.
package_of() {
	dpkg-query --search "*/$(uname -m)-linux-gnu/$(basename "$(realpath -e "$1")")" | sed -n '1s/:.*//p'
}

add_licence() {
	cp -L "/usr/share/doc/$1/copyright" "$licences/$1.txt"
	dpkg-query --show --showformat '${Package}: ${source:Package} ${source:Version}\n' "$1"
}

strip --strip-unneeded "$tree/bin/dlab"
test -s "$tree/lib/dlab/agent-image.tar"
mkdir "$licences"
needed=$(libraries | sort -u)
packages=(ca-certificates)
for library in $needed; do
	package=$(package_of "$library")
	packages+=("$package")
	# glibc must match the system's dynamic linker. Only the docker agent contains it, linked statically.
	[ "$package" = libc6 ] || install -m 644 "$library" "$tree/lib/dlab/"
done
cp "$CERTIFICATES" "$tree/share/dlab/"

cp "$here/licenses.txt" "$licences/README.txt"
for package in $(printf '%s\n' "${packages[@]}" | sort -u); do
	add_licence "$package" >> "$licences/README.txt"
done
cp -RL /usr/share/common-licenses "$licences/"
cp "$here/readme.txt" "$tree/README.txt"
cp "$here/../../LICENSE" "$tree/"

# The same tree gives the same archive: no time in it is that of the build.
time=${SOURCE_DATE_EPOCH:-$(stat -c %Y "$here/../../Makefile")}
tar --sort=name --owner=0 --group=0 --numeric-owner --mode=go=rX --mtime="@$time" \
	-C "$(dirname "$tree")" -c "$(basename "$tree")" | gzip -n > "$tree$suffix"
