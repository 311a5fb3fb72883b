# Runs .ci/run and `make test-slow` (tests/README.md), and a short check on arm64, on each pull request and on what
# reaches main. The release workflow calls it with `release`, which runs `make release-check` in place of the second.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      release: {type: boolean, default: false}
permissions: {contents: read}
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(inputs.release && '[".ci/run", "make release-check"]' || '[".ci/run", "make test-slow"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360 # the release check takes several hours on two slow cores
    env:
      REQUIRE_DOCKER: 1 # without an engine or Compose, the tests fail instead of being skipped
    container:
      image: debian:12
      # The tests create namespaces, trace processes and start their own Docker engine, which cannot store its
      # images on the container's file system. With cgroup v2, it can set limits only in the host's cgroup namespace.
      # --init collects the processes that the tests kill.
      options: --privileged --init --volume /var/lib/docker --cgroupns host
    steps:
      # The runner mounts its socket into every job's container, but its engine cannot see that container's folders.
      - name: Remove the runner's Docker socket
        run: umount /var/run/docker.sock && rm /var/run/docker.sock
      - name: Install Git, make and the system's compiler
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git make gcc libc6-dev
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the compatibility tests compile the labs of earlier releases
          persist-credentials: false
      - run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      - name: Install GCC 16 and Node.js 26
        run: tests/tools/toolchain.sh install /usr/local
      - run: ${{ matrix.command }}

  # On Apple silicon, dlab runs in an arm64 Debian container without extra privileges, so this job does the same.
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    container:
      image: debian:12
      options: --init
    steps:
      - name: Install Git, make and Go
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends binutils ca-certificates git make golang-go
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none}
      - name: Install GCC 16
        run: docker/install-toolchain /usr/local c
      - run: make deps-test && make -j"$(nproc)"
      - run: python3 tests/arm64/first_steps.py
