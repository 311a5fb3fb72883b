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
          curl -fsSL "${PACKAGE:?set the repository variable DLAB_PACKAGE}" | tar -xzf - -C "$RUNNER_TEMP"
          sudo env "PATH=$PATH" "HOME=$HOME" "SUBMISSION=$PWD" \
            sh "$RUNNER_TEMP/dlab-course/share/dlab/docker/grade/install-languages" $LANGUAGES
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
