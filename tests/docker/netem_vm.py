"""A minimal QEMU virtual machine with Debian's kernel, which has netem, and this machine's Docker engine.

The disk is assembled from programs that are already installed, and a temporary engine on the host loads the image
into it. That takes seconds; installing a system and loading the image under emulation takes minutes.
"""
import concurrent.futures
import os
import platform
import re
import shutil

from engine import Engine, call

KERNEL_PACKAGE = "linux-image-cloud-amd64"  # has NVMe and ext4 built in, so it boots without an initramfs
HOST_TOOLS = ("qemu-system-x86_64", "mke2fs", "depmod", "apt-get")
GUEST_PROGRAMS = ("busybox", "modprobe", "dockerd", "docker-proxy", "containerd", "containerd-shim-runc-v2", "runc")
STEP_LIMIT_S = 600

INIT = """#!/bin/busybox sh
export PATH=/sbin:/bin HOME=/tmp
busybox mount -t proc proc /proc
busybox --install -s /bin
mount -t sysfs sys /sys
mount -t cgroup2 cgroup /sys/fs/cgroup
mount -t devtmpfs dev /dev
mount -t tmpfs run /run
ln -s /run /var/run
ip link set lo up
start() { # READY-TEXT PROGRAM ARGUMENT...
    ready=$1; shift
    "$@" >"/tmp/$1.log" 2>&1 &
    until grep -qs "$ready" "/tmp/$1.log"; do
        kill -0 $! || { tail "/tmp/$1.log"; poweroff -f; }
        sleep 1
    done
}
echo 'disabled_plugins = ["cri"]' >/etc/containerd.toml
start 'successfully booted' containerd -c /etc/containerd.toml # separately, or dockerd may time out waiting for it
start 'API listen' dockerd --containerd /run/containerd/containerd.sock --bridge none --iptables=false
echo
sh /script
poweroff -f
"""


class Unavailable(Exception):
    """This machine lacks something that the VM needs."""


def checked(*command, **options):
    done = call(*command, limit=STEP_LIMIT_S, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{command[0]} failed: {done.stdout[-2000:]}")
    return done.stdout


class ImageLoader(Engine):
    """An engine whose data directory becomes the VM's."""

    def __init__(self, folder, data):
        self.process = None
        self.missing = self.start_isolated(folder, data)


class Machine:
    def __init__(self, folder):
        if os.geteuid() != 0 or platform.machine() != "x86_64":
            raise Unavailable("building the VM requires root on x86-64")
        missing = [name for name in HOST_TOOLS + GUEST_PROGRAMS if not shutil.which(name)]
        if missing:
            raise Unavailable(f"not installed: {', '.join(missing)}")
        self.folder, self.root = folder, folder / "root"
        for name in ("proc", "sys", "dev", "run", "tmp", "etc", "lib", "var/lib"):
            (self.root / name).mkdir(parents=True)
        (self.root / "etc/resolv.conf").touch()
        for name in GUEST_PROGRAMS:
            self.add_program(shutil.which(name), f"/{'bin' if name == 'busybox' else 'sbin'}/{name}")
        libcurl = os.path.normpath(call("cc", "-print-file-name=libcurl.so.4").stdout.strip())
        self.add_program(libcurl, libcurl)  # dlab loads it at run time, so ldd does not list it

    def add(self, source, target=None):
        """Copies a file or folder into the VM, by default to the same path."""
        path = self.root / str(target or source).lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        if not path.exists():
            (shutil.copytree if os.path.isdir(source) else shutil.copy)(source, path)

    def add_program(self, source, target):
        self.add(source, target)
        for library in re.findall(r"(/\S+) \(0x", call("ldd", source).stdout):
            self.add(library)

    def add_kernel(self):
        package = re.search(r"linux-image-\d\S+", call("apt-cache", "depends", KERNEL_PACKAGE).stdout)
        if not package or call("apt-get", "download", package[0], cwd=self.folder, limit=STEP_LIMIT_S).returncode:
            raise Unavailable(f"apt cannot download {KERNEL_PACKAGE}")
        unpacked = self.folder / "kernel"
        checked("dpkg-deb", "-x", next(self.folder.glob("*.deb")), unpacked)
        next(unpacked.glob("**/lib/modules")).rename(self.root / "lib/modules")
        checked("depmod", "-b", self.root, next((self.root / "lib/modules").iterdir()).name)
        return next(unpacked.glob("boot/vmlinuz-*"))

    def add_image(self, image):
        loader = ImageLoader(self.folder, self.root / "var/lib/docker")
        try:
            if loader.missing:
                raise Unavailable(loader.missing)
            checked("sh", "-c", 'docker save "$0" | docker -H "$1" load', image, loader.host)
        finally:
            loader.stop()

    def run(self, image, script, limit, cpus):
        """Boots with the Docker image loaded, runs the shell script, and returns the console output."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            kernel = pool.submit(self.add_kernel)
            self.add_image(image)
        (self.root / "script").write_text(script)
        (self.root / "init").write_text(INIT)
        (self.root / "init").chmod(0o755)
        disk = self.folder / "disk"
        checked("mke2fs", "-q", "-t", "ext4", "-O", "^has_journal", "-d", self.root, disk, "2G")
        return call("timeout", "--foreground", limit, "qemu-system-x86_64", "-accel", "tcg,thread=multi", "-smp",
                    cpus, "-m", 2048, "-nographic", "-no-reboot", "-nic", "none", "-kernel", kernel.result(),
                    "-append",
                    "console=ttyS0 loglevel=1 panic=-1 mitigations=off root=/dev/nvme0n1 rootwait rw init=/init",
                    "-drive", f"file={disk},if=none,id=disk,format=raw,cache=unsafe",
                    "-device", "nvme,drive=disk,serial=dlab", limit=limit + 30).stdout
