# Checks each change with .ci/run. Tags, the weekly run and runs started by hand get the full checks.
# A tag such as v0.6.0 that passes them is published.
name: ci
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 2 * * 1"
  workflow_dispatch:
permissions:
  contents: read
env:
  GO_OLDEST: "1.26" # as in go.mod; its latest patch runs the checks, and downloads the Go that some steps need
  GO_RELEASE: "1.27" # as in the Dockerfile; its latest patch builds the release files
jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v6
      - id: list
        env:
          FULL: ${{ github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
        run: |
          if [ "$FULL" = true ]; then
            jobs=$(bash .ci/run --full --jobs)
          else
            jobs=$(bash .ci/run --jobs)
          fi
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"
  run:
    name: ${{ matrix.steps }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        steps: ${{ fromJSON(needs.plan.outputs.jobs) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # some checks compare with earlier commits
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_OLDEST }}
          check-latest: true
          cache-dependency-path: "**/*.sum"
      - uses: mamba-org/setup-micromamba@v3 # for Kubernetes' API server
      # Steps install packages and make users, and HOME is where caches lie.
      - run: sudo --preserve-env=HOME,PATH,CI env "PATH=$PATH" .ci/run install ${{ matrix.steps }}
        env:
          CI: true
  vuln:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_RELEASE }} # the standard library is checked too
          check-latest: true
      - run: make vuln
  release:
    if: github.event_name == 'push' && github.ref_type == 'tag'
    needs: [run, vuln]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write # the release and its files
      packages: write # the image
    env:
      TAG: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0 # .ci/latest-tag needs all tags
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_RELEASE }}
          check-latest: true
          cache: false
      - name: Build the archives, packages and checksums
        run: VERSION=$TAG make release
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: Push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          tags=(--tag "$image:${TAG#v}")
          latest=$(bash .ci/latest-tag)
          [ "$TAG" != "$latest" ] || tags+=(--tag "$image:latest")
          docker buildx build --push --platform linux/amd64,linux/arm64 "${tags[@]}" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --build-arg "VERSION=${TAG#v}" --build-arg "COMMIT=$(git rev-parse --short=12 HEAD)" .
      # The release may exist: GitHub's form creates it together with the tag. If it is
      # immutable, the upload fails, so CONTRIBUTING.md says to push tags with Git.
      - name: Attach the files to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          options=(--verify-tag --title "$TAG" --notes "See CHANGELOG.md.")
          [[ $TAG != *-* ]] || options+=(--prerelease)
          latest=$(bash .ci/latest-tag)
          [ "$TAG" = "$latest" ] || options+=(--latest=false)
          if gh release view "$TAG" >/dev/null 2>&1; then
            gh release upload "$TAG" --clobber dist/*
          else
            gh release create "$TAG" "${options[@]}" dist/*
          fi
