# Runs what stands between a change and the main branch; .ci/run says what that is.
name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # some checks compare with earlier commits
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/go.sum"
      # Steps install packages and make users, and HOME is where caches lie.
      - run: sudo --preserve-env=HOME,PATH,CI env "PATH=$PATH" .ci/run
        env:
          CI: true
