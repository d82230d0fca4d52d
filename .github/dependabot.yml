version: 2
updates:
  # interop/goclient is left out: it pins the client version that docs/compatibility.md names.
  - package-ecosystem: gomod
    directories: [/, /deploy/check, /deploy/prometheus/check, /interop/bench, /interop/nsdiff]
    schedule:
      interval: weekly
    groups:
      modules:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]
