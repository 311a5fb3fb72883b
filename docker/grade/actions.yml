# Grades each push. Save it as .github/workflows/dlab.yml in the students' repositories.
# PACKAGE is the URL of the file that `make deb SOLUTIONS=no` builds, for example in a release of yours.
# Students can edit this workflow, so use it for feedback and compute the final grades yourself.
name: dlab
on: push
permissions:
  contents: read
env:
  LABS: raft
  PACKAGE: https://example.org/dlab.deb
  SEEDS: 3
  RUBRIC: '{}'
  LANGUAGES: python c go javascript java rust
jobs:
  grade:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - name: Install dlab
        run: |
          curl -fsSLo /tmp/dlab.deb "$PACKAGE"
          sudo apt-get update
          sudo apt-get install -y /tmp/dlab.deb libarchive13
          script=/usr/share/dlab/docker/grade/install-languages
          [ ! -f $script ] || sudo env "PATH=$PATH" "HOME=$HOME" "SUBMISSION=$PWD" sh $script $LANGUAGES
      # As root, because the runner restricts user namespaces. --rubric overrides any grade.json in the repository.
      # sudo resets PATH and HOME, through which Cargo is found. A rerun keeps its ID, and so its seeds.
      - name: Grade
        run: |
          printf '%s\n' "$RUBRIC" > /tmp/rubric.json
          chmod o+x "$HOME" # so that the sandbox can reach ~/.cargo and ~/.rustup
          sudo env "PATH=$PATH" "HOME=$HOME" dlab grade "$PWD" --single --labs "$LABS" --seeds "$SEEDS" \
            --seed "$GITHUB_RUN_ID" --rubric /tmp/rubric.json --out /tmp/grades "$@"
          sed 's/^/    /' /tmp/grades/grades.csv >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with: { name: grades, path: /tmp/grades/students }
