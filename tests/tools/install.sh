#!/bin/sh
# Installs what is missing on Debian or Ubuntu, and says what. usage: install.sh build|try|test|all|deb|docker|netem|arm64|lint|real-libraries|servers|libraries
# As root it calls apt-get; elsewhere it calls it through sudo. With nothing missing it installs nothing.
set -u
need=""
want() { # want PACKAGE CHECK...: the check succeeds when it is there
	package=$1
	shift
	"$@" >/dev/null 2>&1 || need="$need $package"
}
root=$(cd "$(dirname "$0")/../.." && pwd)
studies=$root/stages/08-real-world/case-studies
# shellcheck disable=SC2086 # a path may have wildcards
installed() { case $1 in /*) ls -d $1 ;; *) (PATH=$PATH:/usr/sbin && command -v "$1") ;; esac }
want_needs_of() { # want_needs_of LAB.TXT...
	while read -r _ file _ package; do
		want "$package" installed "$file"
	done <<-END
		$(grep -h '^needs: ' "$@")
	END
}
library() { pkg-config --exists "$1" 2>/dev/null; }
header() { printf '#include <%s>\n' "$1" | ${CC:-cc} -E -x c - ; }
# The OpenTelemetry project's .proto files, for tests/otlp. Debian does not have them; this npm package of theirs does.
otlp_schema() (
	schema=$root/build/otlp-schema
	[ ! -d "$schema" ] || exit 0
	command -v npm >/dev/null && work=$(mktemp -d) || exit 1
	trap 'rm -rf "$work"' EXIT
	cd "$work" && timeout 120 npm pack --silent @opentelemetry/otlp-grpc-exporter-base@0.38.0 >/dev/null &&
		sha256sum ./*.tgz | grep -q '^d18571f5b755106c9e681ee45886dd523ac30715a30dca8ff411646b9cc09064 ' &&
		tar xzf ./*.tgz package/build/protos && mkdir -p "${schema%/*}" && mv package/build/protos "$schema" &&
		echo "Fetched the OTLP schema with npm, into $schema."
)
# Debian's TypeScript is too old for the workspaces' tsconfig.json, and Debian has no pyright.
type_checkers() (
	prefix=$root/build/type-checkers
	[ ! -x "$prefix/node_modules/.bin/pyright" ] || exit 0
	npm install --silent --no-save --prefix "$prefix" typescript@7 pyright@1 &&
		echo "Installed TypeScript and pyright with npm, into $prefix."
)
# Debian 13's package also runs on Debian 12. It comes from this system's mirror, and apt's own lists stay unchanged.
unpack_compose() ( # unpack_compose PREFIX
	# shellcheck disable=SC2016 # apt expands it
	mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Release: bookworm' 'Component: main' \
		2>/dev/null | head -n 1)
	[ -n "$mirror" ] && work=$(mktemp -d) || exit 1
	trap 'rm -rf "$work"' EXIT
	cd "$work" && mkdir lists || exit 1
	echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources.list
	private_apt() {
		apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- \
			-o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" -o APT::Sandbox::User="$(id -un)" "$@" >/dev/null
	}
	private_apt update && private_apt download docker-compose/trixie && dpkg-deb -x ./*.deb package &&
		install -D package/usr/libexec/docker/cli-plugins/docker-compose "$1/bin/docker-compose"
)
# Debian 12 has only Compose 1, which dlab cannot use. tests/docker/engine.py looks in this folder.
compose() (
	prefix=$root/build/compose
	for program in "docker compose" docker-compose "$prefix/bin/docker-compose"; do
		# shellcheck disable=SC2086 # the plugin's command has two words
		$program version --short 2>/dev/null | grep -qvE '^v?1\.' && exit 0
	done
	command -v micromamba >/dev/null && mkdir -p "$root/build" &&
		micromamba create -q -y -p "$prefix" --override-channels -c conda-forge docker-compose >/dev/null &&
		echo "Installed Docker Compose with micromamba, into $prefix." && exit 0
	unpack_compose "$prefix" && echo "Unpacked Debian 13's Docker Compose into $prefix."
)

want gcc command -v "${CC:-cc}"
want libc6-dev header stdio.h
want pkg-config command -v pkg-config
want libsqlite3-dev library sqlite3
want libjansson-dev library jansson
want libmd4c-dev library md4c
want libcurl4-openssl-dev library libcurl
want libncurses-dev library ncursesw
want libarchive-dev header archive.h
want libyaml-dev header yaml.h
want libmicrohttpd-dev header microhttpd.h
want libqrencode-dev header qrencode.h
want libnghttp2-dev header nghttp2/nghttp2.h
want zlib1g-dev header zlib.h
case $1 in try | test | all | docker | lint) want python3 command -v python3 ;; esac
case $1 in test | all | docker) want binutils command -v ar ;; esac
case $1 in test | all) want tzdata test -e /usr/share/zoneinfo/America/New_York ;; esac
case $1 in test | all)
	want libcmocka-dev library cmocka
	want procps command -v ps
	want tmux command -v tmux
	;;
esac
case $1 in test | all | docker) want curl command -v curl ;; esac
case $1 in all) want wrk command -v wrk ;; esac
case $1 in all) want python3-grpcio test -d /usr/lib/python3/dist-packages/grpc ;; esac
case $1 in all | deb | docker) want dpkg-dev command -v dpkg-shlibdeps ;; esac
if [ "$1 $(id -u) $(uname -m)" = "netem 0 x86_64" ]; then
	want qemu-system-x86 command -v qemu-system-x86_64
	want busybox-static command -v busybox
	want kmod command -v depmod
	want e2fsprogs command -v mke2fs
fi
if [ "$1 $(id -u)" = "arm64 0" ]; then
	want "gcc-aarch64-linux-gnu libc6-dev-arm64-cross" command -v aarch64-linux-gnu-gcc
	want clang-22 command -v clang-22
	want qemu-system-arm command -v qemu-system-aarch64
	want mmdebstrap command -v mmdebstrap
	want e2fsprogs command -v mke2fs
fi
case $1 in real-libraries)
	want golang-go command -v go
	want golang-etcd-server-dev test -d /usr/share/gocode/src/go.etcd.io/etcd
	want golang-github-hashicorp-raft-dev test -d /usr/share/gocode/src/github.com/hashicorp/raft
	want golang-github-hashicorp-memberlist-dev test -d /usr/share/gocode/src/github.com/hashicorp/memberlist
	want libraft-dev header raft.h
	want clang-tidy-22 command -v clang-tidy-22
	;;
esac
case $1 in libraries) want php-cli command -v php ;; esac
case $1 in servers) want etcd-client command -v etcdctl ;; esac
case $1 in servers) want_needs_of "$studies"/*/lab.txt ;; esac
case $1 in docker)
	want tmux command -v tmux
	want libcmocka-dev library cmocka
	want docker.io command -v docker
	[ -z "${DLAB_SOAK:-}" ] || want docker-registry command -v docker-registry
	# An engine that somebody else runs will do; without one, root starts its own.
	[ "$(id -u)" != 0 ] || docker info 2>/dev/null | grep -q 'Server Version' || want docker.io command -v dockerd
	[ "$(id -u)" != 0 ] || want debootstrap command -v debootstrap
	compose || echo "Docker Compose 2 is missing, and could not be installed. Its tests cannot run."
	;;
esac
case $1 in all | lint)
	want clang-tidy-22 command -v clang-tidy-22
	want flake8 command -v flake8
	want mypy command -v mypy
	want shellcheck command -v shellcheck
	want node-typescript command -v tsc
	type_checkers || echo "npm is missing, or could not install TypeScript and pyright. Their checks will fail."
	want default-jdk-headless command -v javac
	want libgoogle-gson-java test -e /usr/share/java/gson.jar
	want rustc test -x /usr/bin/rustc # the oldest version that the SDK supports, even if a newer one is on PATH
	want golang-go command -v go
	;;
esac
case $1 in all)
	for study in $(awk '$3 == "ci" { print $1 }' "$root/tests/cli/case-studies.txt" | uniq); do
		want_needs_of "$studies/$study/lab.txt"
	done
	want python3-fusepy test -e /usr/lib/python3/dist-packages/fusepy.py
	want fuse3 command -v fusermount
	want clang command -v clang
	want clang-22 command -v clang-22
	want llvm-22 command -v llvm-cov-22
	want libclang-rt-22-dev installed '/usr/lib/llvm-22/lib/clang/22/lib/*/libclang_rt.fuzzer*.a'
	want "gcc-aarch64-linux-gnu libc6-dev-arm64-cross" command -v aarch64-linux-gnu-gcc # clang uses its libraries
	want libclang-rt-dev installed '/usr/lib/llvm-14/lib/clang/*/lib/linux/libclang_rt.asan*.a' # a learner's clang
	want valgrind command -v valgrind
	want gdb command -v gdb
	want clangd command -v clangd
	want cargo test -x /usr/bin/cargo
	want delve command -v dlv
	want ruby command -v ruby
	want erlang-base command -v erl
	want zsh command -v zsh
	want man-db command -v man
	want lintian command -v lintian
	want protobuf-compiler command -v protoc
	want python3-protobuf /usr/bin/python3 -c 'import google.protobuf'
	otlp_schema || echo "npm is missing, or could not fetch the OTLP schema. Its test will be skipped."
	want python3-avro /usr/bin/python3 -c 'import avro'
	want zbar-tools command -v zbarimg
	want xterm command -v xterm
	want xvfb command -v Xvfb
	want fonts-dejavu-core test -e /usr/share/fonts/truetype/dejavu/DejaVuSansMono.ttf
	want chromium sh -c 'command -v chromium || command -v chromium-browser || command -v google-chrome'
	;;
esac

[ -n "$need" ] || exit 0
echo "dlab needs these packages, which are not installed:$need"
sudo=""
if [ "$(id -u)" != 0 ]; then
	command -v sudo >/dev/null || { echo "Install them as root: apt-get install$need"; exit 1; }
	sudo=sudo
fi
command -v apt-get >/dev/null || { echo "apt-get is not available. Install them with your system's package manager."; exit 1; }
echo "Installing them with ${sudo:+sudo }apt-get."
# The tests start their own servers, so the packages' services must not start, now or at boot.
services="" masked=""
for package in $need; do
	case $package in
	etcd-server) services="$services etcd" ;;
	nginx-light) services="$services nginx" ;;
	postgresql | postgresql-[0-9]*) services="$services postgresql" ;;
	*-server | docker-registry) services="$services $package" ;;
	esac
done
for service in $services; do
	$sudo systemctl mask "$service.service" >/dev/null 2>&1 && masked=yes
done
without_services() {
	for service in $services; do
		if [ -n "$masked" ]; then
			$sudo systemctl unmask "$service.service" >/dev/null 2>&1
			$sudo systemctl disable "$service.service" >/dev/null 2>&1
		fi
		[ -x "/etc/init.d/$service" ] || continue
		$sudo "/etc/init.d/$service" stop >/dev/null 2>&1
		$sudo update-rc.d "$service" disable >/dev/null 2>&1
	done
}
trap without_services EXIT
$sudo apt-get update -qq >/dev/null &&
	$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $need >/dev/null ||
	{ echo "apt-get failed; try it by hand: $sudo apt-get install$need"; exit 1; }
