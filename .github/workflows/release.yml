# Publishes a release when a tag such as v0.3.0 is pushed: the course container's images on ghcr.io, and the archives
# and Debian packages on the release's page, each for amd64 and arm64, with and without the solutions. The release stays
# a draft until then. Nothing is built unless the tests pass.
name: release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']
permissions: {}
concurrency: release
env:
  GH_REPO: ${{ github.repository }}

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with: {release: true}
    permissions: {contents: read}

  draft:
    needs: test
    runs-on: ubuntu-24.04
    permissions: {contents: write}
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Check the tag against the Makefile
        id: names
        run: |
          version=$(sed -n 's/^VERSION := //p' Makefile)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the Makefile has version $version."
            exit 1
          fi
          printf 'version=%s\nimage=ghcr.io/%s\n' "$version" "${GITHUB_REPOSITORY,,}" >> "$GITHUB_OUTPUT"
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
          IMAGE: ${{ steps.names.outputs.image }}
          VERSION: ${{ steps.names.outputs.version }}
        run: |
          files="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
          cat > "$RUNNER_TEMP/notes.md" << END
          The [changelog]($files/.github/CHANGELOG.md) lists what is new.

          - **Linux and WSL:** download an archive below, and [unpack it]($files/stages/manual/install.md#from-an-archive).
          - **macOS:** start Docker, and run this in an empty folder:
            \`docker run -it --rm -v "\$PWD:/lab" $IMAGE:$VERSION-python\`
          - **In a browser:** [create a codespace](https://codespaces.new/$GITHUB_REPOSITORY).
          END
          gh release view "$GITHUB_REF_NAME" > /dev/null 2>&1 ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file "$RUNNER_TEMP/notes.md"

  # Each architecture builds on its own hardware, because the build runs dlab to record the demos.
  build:
    needs: draft
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    permissions: {contents: write, packages: write}
    outputs:
      tags: ${{ steps.upload.outputs.tags }} # without the architecture, so both jobs give the same list
    env:
      IMAGE: ${{ needs.draft.outputs.image }}
      VERSION: ${{ needs.draft.outputs.version }}
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Build and try the images and packages
        run: |
          docker/lab/build-release "$IMAGE" build/release \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Upload them
        id: upload
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          docker push --all-tags "$IMAGE"
          tags=$(docker images --format '{{.Tag}}' "$IMAGE" | sed "s/-$ARCHITECTURE\$//" | xargs)
          echo "tags=$tags" >> "$GITHUB_OUTPUT"
          gh release upload "$GITHUB_REF_NAME" build/release/*.deb --clobber

  archives:
    needs: draft
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions: {contents: write}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - name: Build them with GCC 16 on Debian 11
        run: make archive && make archive SOLUTIONS=no
      - name: Try them on this runner
        run: |
          for archive in "$PWD"/build/dlab-*.tar.gz; do
            cd "$(mktemp -d)"
            tar -xzf "$archive" --strip-components=1
            bin/dlab demo split-brain --plain < /dev/null
            bin/dlab test echo -- python3 "$GITHUB_WORKSPACE/solutions/echo/python/echo.py"
          done
      - name: Upload them
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release upload "$GITHUB_REF_NAME" build/dlab-*.tar.gz --clobber

  publish:
    needs: [draft, build, archives]
    runs-on: ubuntu-24.04
    permissions: {contents: write, packages: write}
    env:
      IMAGE: ${{ needs.draft.outputs.image }}
      VERSION: ${{ needs.draft.outputs.version }}
      TAGS: ${{ needs.build.outputs.tags }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - name: Give both architectures one name
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for tag in ${TAGS:?}; do
            newest=${tag#"$VERSION"-}
            [ "$tag" != "$VERSION" ] || newest=latest
            docker buildx imagetools create -t "$IMAGE:$tag" -t "$IMAGE:$newest" "$IMAGE:$tag"-{amd64,arm64}
          done
      - name: Publish the release
        run: gh release edit "$GITHUB_REF_NAME" --draft=false
