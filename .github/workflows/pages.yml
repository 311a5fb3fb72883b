# Publishes `dlab site` on GitHub Pages: the lessons, the manual and the recorded demos, without the solutions.
# Pushes are ignored until a maintainer turns Pages on (../CONTRIBUTING.md), so the workflow does not fail in a fork.
name: pages
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions: {}
concurrency: pages

jobs:
  build:
    if: github.event.repository.has_pages || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions: {contents: read}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - name: Install GCC 16
        run: |
          docker/install-toolchain "$RUNNER_TEMP/toolchain" c
          echo "$RUNNER_TEMP/toolchain/bin" >> "$GITHUB_PATH"
      - run: make deps-try && make -j"$(nproc)"
      - name: Link the installation page to this repository
        run: |
          url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          sed -i "2a Get dlab from its [repository]($url) or its [Releases page]($url/releases).\n" \
            stages/manual/install.md
      - run: build/dlab site build/site --download "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Check that the site has every demo, no broken links and no solutions
        run: SITE=build/site python3 tests/page/test_site.py Contents
      - uses: actions/upload-pages-artifact@v5
        with: {path: build/site}

  # This is a separate job so that the repository's code never runs with permission to publish.
  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions: {pages: write, id-token: write}
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v5
        id: deploy
