"""An emulated arm64 machine with Debian 12's kernel and libraries, and a cross compiler for it.

qemu-user has neither ptrace nor seccomp, so it takes a whole machine. Its system is unpacked once, into the build
folder, and also serves as the compiler's sysroot. The guest's clock counts instructions, so a busy host causes no
timeouts there.
"""
import os
import pathlib
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build-arm64"
SYSTEM, SYSTEM_DISK, PACKAGE_LIST = BUILD / "system", BUILD / "system.img", BUILD / "system.packages"
COMPILER = "aarch64-linux-gnu-gcc"  # for nodes, which are C11. It is too old for dlab, so clang compiles that
CLANG = "clang-22"
HOST_TOOLS = ("qemu-system-aarch64", "mmdebstrap", "mke2fs", "go", "javac", "cargo", "/usr/bin/rustc", COMPILER, CLANG)
# This kernel has NVMe and ext4 built in, so it boots without an initramfs.
PACKAGES = """linux-image-cloud-arm64 busybox-static base-files bash dash coreutils diffutils grep sed procps
    util-linux python3 libc-bin libc6-dev libsqlite3-dev libjansson-dev libmd4c-dev libcurl4-openssl-dev libncurses-dev
    libarchive-dev libyaml-dev libmicrohttpd-dev libnghttp2-dev libqrencode-dev
    libcmocka-dev libgcc-12-dev binutils nodejs openjdk-17-jre-headless libstd-rust-dev"""
BOOT = "busybox mount -t devtmpfs dev /dev; mkdir /src; busybox mount -t ext4 /dev/nvme0n2 /src; exec sh /src/init"
INIT = """export PATH=/src/bin:/usr/bin:/bin:/usr/sbin:/sbin HOME=/tmp LANG=C.UTF-8 BUILD=build-arm64
mkdir -p /proc /sys /dev/shm
busybox mount -t proc proc /proc
busybox mount -t sysfs sys /sys
busybox mount -t tmpfs shm /dev/shm
busybox mount -t tmpfs tmp /tmp
ln -s /proc/self/fd /dev/fd
busybox ip link set lo up
cd /src
echo
bash script </dev/null 2>&1 | cat
busybox poweroff -f
"""


class Unavailable(Exception):
    """This machine lacks something that the VM needs."""


def checked(*command, **options):
    done = subprocess.run(list(map(str, command)), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          stdin=subprocess.DEVNULL, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{command[0]} failed: {done.stdout[-2000:]}")


def make_links_relative(folder):
    """The host's linker would follow an absolute link out of the system."""
    for link in folder.glob("*.so"):
        if link.is_symlink() and link.readlink().is_absolute():
            target = SYSTEM / link.readlink().relative_to("/")
            link.unlink()
            link.symlink_to(os.path.relpath(target, folder))


def prepare_system():
    missing = [name for name in HOST_TOOLS if not shutil.which(name)]
    if missing:
        raise Unavailable(f"not installed: {', '.join(missing)}")
    if PACKAGE_LIST.exists() and PACKAGE_LIST.read_text() == PACKAGES:
        return
    if os.geteuid() != 0:
        raise Unavailable("building the VM requires root")
    PACKAGE_LIST.unlink(missing_ok=True)
    shutil.rmtree(SYSTEM, ignore_errors=True)
    BUILD.mkdir(exist_ok=True)
    sources = [path for path in [pathlib.Path("/etc/apt/sources.list.d/debian.sources")] if path.exists()]
    try:  # with this machine's mirror and proxy
        checked("mmdebstrap", "--variant=extract", "--architectures=arm64", f"--include={','.join(PACKAGES.split())}",
                '--setup-hook=cp /etc/apt/apt.conf.d/* "$1/etc/apt/apt.conf.d/"', "bookworm", SYSTEM, *sources)
    except RuntimeError as error:
        raise Unavailable(f"cannot download Debian for arm64: {str(error).splitlines()[-1]}") from error
    for name in ("dev", "tmp"):
        (SYSTEM / name).mkdir(exist_ok=True)
    make_links_relative(SYSTEM / "usr/lib/aarch64-linux-gnu")
    (SYSTEM / "usr/bin/java").symlink_to("../lib/jvm/java-17-openjdk-arm64/bin/java")  # no package script has run
    checked("mke2fs", "-q", "-F", "-t", "ext4", "-d", SYSTEM, SYSTEM_DISK, "4G")
    PACKAGE_LIST.write_text(PACKAGES)


def cross_make(programs):
    libraries = f"{SYSTEM}/usr/lib/aarch64-linux-gnu"
    env = dict(os.environ, PKG_CONFIG_SYSROOT_DIR=str(SYSTEM), PKG_CONFIG_LIBDIR=f"{libraries}/pkgconfig", MAKEFLAGS="")
    checked("make", "-C", ROOT, f"-j{len(os.sched_getaffinity(0))}", f"BUILD={BUILD.name}",
            "WERROR=",  # `make strict` checks clang's warnings
            f"CC={CLANG} --target=aarch64-linux-gnu --sysroot={SYSTEM}", f"OPT={os.environ.get('ARM64_OPT', '-O2')}",
            f"LDFLAGS=-Wl,-rpath-link={libraries}:{SYSTEM}/lib/aarch64-linux-gnu",
            *(f"{BUILD.name}/{name}" for name in programs), env=env)


def run(files, script, cpu, limit):
    """Runs a bash script in /src, a copy of the folder `files`. Yields the console's lines."""
    disk = files.with_suffix(".img")
    (files / "init").write_text(INIT)
    (files / "script").write_text(script)
    checked("mke2fs", "-q", "-F", "-t", "ext4", "-d", files, disk, "1G")
    command = ["timeout", "--foreground", limit, "qemu-system-aarch64", "-machine", "virt", "-cpu", cpu, "-m", 2048,
               "-icount", "shift=1,sleep=off", "-nographic", "-no-reboot", "-nic", "none",
               "-kernel", next(SYSTEM.glob("boot/vmlinuz-*")), "-append",
               "console=ttyAMA0 loglevel=1 panic=-1 mitigations=off kpti=0 init_on_alloc=0 cryptomgr.notests "
               f'root=/dev/nvme0n1 rootwait rw init=/bin/busybox -- sh -c "{BOOT}"', "-device", "nvme,serial=dlab"]
    for number, path in enumerate([SYSTEM_DISK, disk], 1):
        command += ["-drive", f"file={path},if=none,id=disk{number},format=raw,snapshot=on",
                    "-device", f"nvme-ns,drive=disk{number},nsid={number}"]
    with subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace") as qemu:
        yield from (line.rstrip() for line in qemu.stdout)
