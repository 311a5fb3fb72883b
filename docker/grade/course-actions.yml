# Runs an assignment's visible tests on each push. Save it in .github/workflows/ in the students' repositories.
# PACKAGE is the URL of the students' package, dlab-course.tar.gz, for example in a release of yours.
# Students can edit this workflow, so use it for feedback and compute the final grades yourself.
name: dlab
on: push
permissions:
  contents: read
env:
  LABS: raft
  PACKAGE: ${{ vars.DLAB_PACKAGE }}
  SEEDS: 3
  RUBRIC: '{}'
jobs:
  grade:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - name: Install libraries
        run: |
          sudo apt-get update
          sudo apt-get install -y libsqlite3-0 libjansson4 libmd4c0 libcurl4 libncursesw6 libarchive13 tzdata
      - name: Install dlab
        run: |
          curl -fsSL "${PACKAGE:?set the repository variable DLAB_PACKAGE}" | tar -xzf - -C "$RUNNER_TEMP"
          cd "$RUNNER_TEMP/dlab-course/share/dlab"
          if ! ../../bin/dlab --version; then
            sudo apt-get install -y libsqlite3-dev libjansson-dev libmd4c-dev libcurl4-openssl-dev libncurses-dev \
              libarchive-dev libyaml-dev libmicrohttpd-dev libnghttp2-dev libqrencode-dev
            [ ! -f source.tar.gz ] || tar -xzf source.tar.gz
            make -j4
            cp build/dlab ../../bin/dlab
          fi
      # As root, because the runner restricts user namespaces.
      # sudo resets PATH and HOME, through which Cargo is found. A rerun keeps its ID, and so its seeds.
      - name: Grade
        run: |
          dlab=$RUNNER_TEMP/dlab-course
          printf '%s\n' "$RUBRIC" > "$dlab/rubric.json"
          chmod o+x "$HOME" # so that the sandbox can reach ~/.cargo and ~/.rustup
          sudo env "PATH=$PATH" "HOME=$HOME" "$dlab/bin/dlab" grade "$PWD" --single --course "$dlab/share/dlab/course" \
            --labs "$LABS" --seeds "$SEEDS" --seed "$GITHUB_RUN_ID" --rubric "$dlab/rubric.json" --out /tmp/grades
          sed 's/^/    /' /tmp/grades/grades.csv >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: grades, path: /tmp/grades/students }
