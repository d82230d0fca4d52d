# golangci-lint is built from golangci.mod by `make lint`, after vet, gofumpt and
# staticcheck, which run by themselves. What those three find is not repeated here.
version: "2"

linters:
  default: none
  enable:
    - bodyclose
    - depguard
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - gochecknoinits
    - godot
    - ineffassign
    - misspell
    - modernize
    - nakedret
    - noctx
    - nolintlint
    - revive
    - sloglint
    - unconvert
    - usestdlibvars

  settings:
    depguard:
      rules:
        everywhere:
          deny:
            - pkg: io/ioutil
              desc: os and io have what it had
            - pkg: math/rand$
              desc: use math/rand/v2
            - pkg: github.com/stretchr/testify
              desc: use testing and go-cmp
            - pkg: github.com/spf13/viper
              desc: settings are fields of config.Config
            - pkg: github.com/knadh/koanf
              desc: settings are fields of config.Config
            - pkg: github.com/fsnotify/fsnotify
              desc: use internal/input/reload
            - pkg: github.com/gin-gonic/gin
              desc: routes are those of chi
            - pkg: nhooyr.io/websocket
              desc: it moved to github.com/coder/websocket
        websocket:
          files: ["!**/web/socket.go", "!$test"]
          deny:
            - pkg: github.com/coder/websocket
              desc: only web/socket.go may
    errcheck:
      exclude-functions:
        # Their errors are those of the writer, which is asked at the end.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        # A deadline fails on a closed connection only, which the next read or write tells.
        - (net.Conn).SetDeadline
        - (net.Conn).SetReadDeadline
        - (net.Conn).SetWriteDeadline
        - (*net/http.ResponseController).SetReadDeadline
        - (*net/http.ResponseController).SetWriteDeadline
    exhaustive:
      # A default says that the rest was thought of.
      default-signifies-exhaustive: true
      # Of the kinds of Go types only a few are ever meant.
      ignore-types: ^reflect\.Kind$
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print.*$
          msg: log by the slog.Logger you were given, or write to the io.Writer you were given
        - pattern: ^slog\.(Default|SetDefault|Debug|Info|Warn|Error)(Context)?$
          msg: log by the slog.Logger you were given
        - pattern: ^http\.(DefaultServeMux|Handle|HandleFunc|DefaultClient|Get|Post|Head)$
          msg: nothing global; make a mux or a client with its timeouts
        - pattern: ^time\.Sleep$
          msg: wait for what you wait for; in a test, inside a synctest bubble only
        - pattern: ^panic$
          msg: return an error
    godot:
      scope: declarations
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: error-naming
        - name: error-strings
        - name: errorf
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unreachable-code
        - name: var-declaration
    sloglint:
      no-global: all
      key-naming-case: snake
      static-msg: true

  exclusions:
    generated: lax
    presets:
      # Closing what was only read, and printing to a terminal, have nobody to tell.
      - std-error-handling
    rules:
      # Tests compare exact sentinels and prepare states; what they assert is checked by
      # their assertions.
      - path: _test\.go|internal/testing/nstest/
        linters: [errcheck, errorlint, noctx, godot, usestdlibvars]
      - path: internal/testing/chaos/
        linters: [noctx]
      # A listener is opened once, at the start, where there is nothing to cancel yet.
      - linters: [noctx]
        text: net\.Listen must not be called
      # Inside a synctest bubble sleeping is how a test states time, and there it takes
      # none. layout_test.go sees to it that elsewhere tests sleep in loops only.
      - path: _test\.go
        linters: [forbidigo]
        text: time\.Sleep
      # A panic that names its package is a mistake of ours that a test would find.
      - linters: [forbidigo]
        text: ^use of `panic`
        source: 'panic\("[a-z/]+:'
      - linters: [forbidigo]
        text: ^use of `panic`
        path: _test\.go
      # A panic that is only passed on.
      - linters: [forbidigo]
        text: ^use of `panic`
        source: 'panic\((p|http\.ErrAbortHandler)\)'
      - linters: [errorlint]
        source: 'p == http\.ErrAbortHandler'
      # A benchmark wants the cost of writing lines.
      - path: bench_test\.go
        linters: [sloglint]
        text: slog\.DiscardHandler
      # The program logs sentences that the loader of settings hands it, and words for what
      # happened to a thing, of which there are few.
      - path: internal/(server|legacy/legacynode)/
        linters: [sloglint]
        text: message should be a string literal
      # A test's server ends with it, and a websocket's answer has no body to close.
      - path: _test\.go
        linters: [bodyclose, gochecknoinits]
      # Stopping waits for as long as its settings say, the comparison of peers spares them,
      # and the chaos test looks again in a loop.
      - path: internal/(server|peers|testing/chaos)/
        linters: [forbidigo]
        text: time\.Sleep
      # The commands print; that is what they are for.
      - path: cmd/|openapi/gen/|docs/examples/
        linters: [forbidigo]
        text: fmt\.Print

formatters:
  enable:
    - gci
    - gofumpt
  settings:
    gofumpt:
      module-path: fingerpost
      extra:
        group-params: true
    gci:
      sections:
        - standard
        - default
        - prefix(fingerpost)
