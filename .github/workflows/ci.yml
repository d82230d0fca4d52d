# Runs what stands between a change and the main branch; .ci/run says what that is.
name: ci
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # some checks compare with earlier commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/*.sum"
      # Steps install packages and make users, and HOME is where caches lie.
      - run: sudo --preserve-env=HOME,PATH,CI env "PATH=$PATH" .ci/run
        env:
          CI: true
  vuln:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: stable # the standard library is checked too
      - run: make vuln
  release:
    if: github.ref_type == 'tag'
    needs: [run, vuln]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: stable # the one that vuln checked
          cache: false
      - run: make release
        env:
          VERSION: ${{ github.ref_name }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/
          if-no-files-found: error
