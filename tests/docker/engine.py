"""A Docker engine for the tests: the one that runs, or one that this starts; and the images that they need."""
import contextlib
import os
import pathlib
import re
import select
import shutil
import socket
import subprocess
import sys
import tempfile

from harness import ROOT, SOAK, tally

VERSION = re.search(r"^VERSION := (\S+)", (ROOT / "Makefile").read_text(), re.M).group(1)
AGENT_IMAGE = f"dlab-agent:{VERSION}"
BASE = "debian:bookworm-slim"
INSTALLER = "mambaorg/micromamba:2"
# Like the makers' image, it has its own user, and runs its steps with a shell in /usr/local.
INSTALLER_DOCKERFILE = f"""FROM {BASE}
COPY micromamba /usr/bin/
COPY ca-certificates.crt /etc/ssl/certs/
RUN ln -s /bin/sh /usr/local/bin/shell
USER nobody
SHELL ["/usr/local/bin/shell", "-c"]
"""
START_LIMIT_S, PULL_LIMIT_S, BUILD_LIMIT_S = 60, 60, 600


def call(*command, limit=60, said=None, **more):
    """Runs it to its end. The result has its `pid`, too, by which left() knows what was its own."""
    command = [str(c) for c in command]
    try:
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                              stdin=subprocess.DEVNULL if said is None else subprocess.PIPE, **more) as process:
            try:
                out, _ = process.communicate(said, timeout=limit)
            except subprocess.TimeoutExpired as problem:
                process.kill()
                process.communicate()
                return subprocess.CompletedProcess(command, 125, str(problem))
    except OSError as problem:
        return subprocess.CompletedProcess(command, 125, str(problem))
    done = subprocess.CompletedProcess(command, process.returncode, out)
    done.pid = process.pid
    return done


def docker(*words, **more):
    return call("docker", *words, **more)


def fail_if_required(missing):
    """Where Docker is expected, a skipped test would go unnoticed."""
    if missing and os.environ.get("REQUIRE_DOCKER"):
        sys.exit(f"FAILED: REQUIRE_DOCKER is set, but {missing}")


def find_compose():
    """The command of a Compose of version 2 or later, or None. One from tools/install.sh is added to PATH for dlab."""
    installed = ROOT / "build/compose/bin"
    if installed.is_dir():
        os.environ["PATH"] = f"{installed}:{os.environ['PATH']}"
    for command in ["docker", "compose"], ["docker-compose"]:
        version = call(*command, "version", "--short")
        if version.returncode == 0 and not re.match(r"v?1\.", version.stdout):
            return command
    fail_if_required("Docker Compose 2 is not installed")
    return None


def soak(*cases):
    """Further cases of something that is already checked: they only run with DLAB_SOAK=1."""
    return cases if SOAK else ()


def choose(checks, one_of_each_kind):
    """The checks whose names contain one of the command's arguments. Without any: one of each kind, or all with DLAB_SOAK=1."""
    if len(sys.argv) > 1:
        return [check for check in checks if any(word in check[0] for word in sys.argv[1:])]
    return list(soak(*checks)) or [check for check in checks if check[1] in one_of_each_kind]


def skip_all(checks, reason):
    for name, *_ in checks:
        tally.skip(name, reason)


def need(condition, *words):
    if not condition:
        raise AssertionError(" ".join(str(w) for w in words))


def build_agent_image(*options):
    made = call("make", "--no-print-directory", "image", *options, f"BUILD={os.environ.get('BUILD', 'build')}", cwd=ROOT, limit=BUILD_LIMIT_S)
    if made.returncode != 0:
        tally.check("the agent image is built", False, made.stdout[-3000:])
    return made.returncode == 0


@contextlib.contextmanager
def without_agent_image():
    """Hides the agent image. Its layers stay in the build cache."""
    docker("tag", AGENT_IMAGE, "dlab-test-saved:1")
    docker("rmi", AGENT_IMAGE)
    try:
        yield
    finally:
        docker("rmi", AGENT_IMAGE)
        docker("tag", "dlab-test-saved:1", AGENT_IMAGE)
        docker("rmi", "dlab-test-saved:1")


class Engine:
    """`missing` says why there is none; it is None when all is there."""

    def __init__(self):
        self.process = None
        self.missing = self.start() or self.need_base() or self.need_containers() or self.need_our_folders()
        if self.missing:
            self.stop()
        fail_if_required(self.missing)

    def start(self):
        if docker("info").returncode == 0 and "Server Version" in docker("info").stdout:
            return None
        if os.geteuid() != 0 or not shutil.which("dockerd"):
            return "no Docker engine answers, and only root, with docker.io installed, can start one"
        return self.start_daemon()

    def start_isolated(self, folder, data):
        """Starts an additional engine at self.host, with its own data directory and network namespace."""
        self.host = f"unix://{folder}/engine.sock"
        return self.start_daemon("-H", self.host, "--data-root", str(data), "--exec-root", f"{folder}/exec", "--pidfile", f"{folder}/pid",
                                 "--bridge", "none", "--iptables=false", host=self.host, wrapper=("unshare", "--net"))

    def start_daemon(self, *options, host=None, wrapper=()):
        log = tempfile.TemporaryFile()
        with tempfile.TemporaryDirectory(prefix="dlab-engine-") as folder, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as ready:
            ready.bind(f"{folder}/ready")
            self.process = subprocess.Popen([*wrapper, "dockerd", *options], stdout=log, stderr=log, stdin=subprocess.DEVNULL, start_new_session=True,
                                            env={**os.environ, "NOTIFY_SOCKET": f"{folder}/ready"})
            ended = os.pidfd_open(self.process.pid)
            heard, _, _ = select.select([ready, ended], [], [], START_LIMIT_S)  # it says READY=1, as to systemd (sd_notify(3)), or ends
            os.close(ended)
        if ready in heard and "Server Version" in docker(*(["-H", host] if host else []), "info").stdout:
            return None
        log.seek(0)
        words = log.read().decode(errors="replace").strip().splitlines()[-1:]
        self.stop()
        return f"dockerd does not start here: {words[0][-300:] if words else 'it says nothing'}"

    def need_base(self, suite="bookworm", packages="iproute2,iptables,nftables,python3,iputils-ping,tcpdump"):
        """Pulled, or made as a distribution would make it."""
        image = f"debian:{suite}-slim"
        if self.missing_image(image) is None or docker("pull", "-q", image, limit=PULL_LIMIT_S).returncode == 0:
            return None
        if os.geteuid() != 0 or not shutil.which("debootstrap"):
            return f"the image {image} cannot be pulled, and only root, with debootstrap installed, can make it"
        with tempfile.TemporaryDirectory(prefix="dlab-base-") as folder:
            # With its own mounts, a timeout leaves no /proc in the folder that is then deleted.
            made = call("unshare", "--mount", "debootstrap", "--variant=minbase", f"--include={packages}", suite, folder,
                        limit=BUILD_LIMIT_S)
            if made.returncode != 0:
                return f"debootstrap cannot make {image}: {made.stdout.strip().splitlines()[-1:]}"
            for package in pathlib.Path(folder, "var/cache/apt/archives").glob("*.deb"):
                package.unlink()
            shutil.rmtree(pathlib.Path(folder, "usr/share/locale"))
            # Debian's slim images keep the licences, which the archive copies.
            call("find", f"{folder}/usr/share/doc", "-type", "f", "!", "-name", "copyright", "-delete")
            pathlib.Path(folder, "etc/dpkg/dpkg.cfg.d/no-fsync").write_text("force-unsafe-io\n")
            made = call("sh", "-c", f"tar -C {folder} -c . | docker import - {image}", limit=BUILD_LIMIT_S)
            return None if made.returncode == 0 else f"{image} cannot be imported: {made.stdout[-300:]}"

    @classmethod
    def need_installer(cls):
        """The image in which Dockerfiles run docker/install-toolchain. This machine's micromamba will do."""
        if cls.missing_image(INSTALLER) is None:
            return None
        if not shutil.which("micromamba"):
            pulled = docker("pull", "-q", INSTALLER, limit=PULL_LIMIT_S).returncode == 0
            return None if pulled else f"the image {INSTALLER} cannot be pulled, and micromamba is not installed"
        with tempfile.TemporaryDirectory(prefix="dlab-installer-") as folder:
            shutil.copy(shutil.which("micromamba"), folder)
            shutil.copy("/etc/ssl/certs/ca-certificates.crt", folder)
            pathlib.Path(folder, "Dockerfile").write_text(INSTALLER_DOCKERFILE)
            made = docker("build", "-q", "-t", INSTALLER, folder, limit=BUILD_LIMIT_S)
        return None if made.returncode == 0 else f"{INSTALLER} cannot be built: {made.stdout[-300:]}"

    @staticmethod
    def need_containers():
        """An engine may come up where its containers do not: without the rights for their file systems, or for their network."""
        tried = docker("run", "--rm", BASE, "true")
        return None if tried.returncode == 0 else f"no container runs here: {tried.stdout.strip()[-300:]}"

    @staticmethod
    def need_our_folders():
        """An engine whose socket is mounted into our container looks for folders on its own host."""
        with tempfile.TemporaryDirectory(prefix="dlab-probe-") as folder:
            if docker("run", "--rm", "--mount", f"type=bind,src={folder},dst=/probe", BASE, "true").returncode == 0:
                return None
        return ("the running Docker engine cannot mount the tests' folders. In a privileged container, "
                "run `umount /var/run/docker.sock`, and the tests will start their own")

    @staticmethod
    def missing_image(name):
        return None if docker("image", "inspect", name).returncode == 0 else f"there is no image {name}"

    def stop(self):
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
        self.process = None


class SmallEngine(Engine):
    """A second one, all of whose files stand in a small file system in memory. It has a network of its own: in ours it would
    take away the first one's bridge."""

    def __init__(self, folder, megabytes):
        self.process = None
        self.disk = pathlib.Path(folder, "disk")
        self.disk.mkdir()
        self.mounted = call("mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "dlab-test", self.disk).returncode == 0
        self.missing = "no small file system can be mounted" if not self.mounted else self.start_isolated(folder, self.disk / "data")

    def fill(self, room):
        """But for some bytes. Returns what must be removed to have room again."""
        path = self.disk / "ballast"
        with open(path, "wb", buffering=0) as ballast, contextlib.suppress(OSError):
            while True:
                ballast.write(b"x" * 4096)
        os.truncate(path, path.stat().st_size - room)
        return path

    def stop(self):
        super().stop()
        if self.mounted:
            call("umount", "-l", self.disk)


def is_running_dlab(pid):
    try:
        with open(f"/proc/{pid}/comm") as name:
            return name.read() == "dlab\n"
    except OSError:
        return False


def left(pid=None, host=None):
    """What there is of one dlab process, or of all that have ended: containers, networks, volumes."""
    where = ["-H", host] if host else []
    def count(*words):
        done = docker(*where, *words, "--filter", "label=org.dlab.owner", "--format", '{{.Label "org.dlab.owner"}}')
        if done.returncode != 0:
            raise AssertionError(done.stdout)
        owners = [line.split()[0] for line in done.stdout.splitlines() if line.strip()]
        return owners.count(str(pid)) if pid else sum(not is_running_dlab(owner) for owner in owners)
    return [count("ps", "-a"), count("network", "ls"), count("volume", "ls")]
