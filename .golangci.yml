version: "2"

run:
  # Everything, the tests included.
  tests: true
  timeout: 60m # CI gives it only the CPU time that the tests leave.

linters:
  default: all
  disable:
  - cyclop # gocognit measures complexity better: it accepts a long flat switch.
  - embeddedstructfieldcheck # White space is a matter of taste.
  - err113 # Only errors that callers distinguish are declared.
  - errname # Errors have the names of the domain.
  - exhaustruct # Replaced by exhaustruct_v5.
  - exhaustruct_v5 # Zero values are meaningful.
  - funcorder # Functions are in reading order.
  - funlen # gocognit measures what makes a function hard to read.
  - gomodguard # Replaced by gomodguard_v2.
  - goconst # Keys of manifests are easier to read than constants.
  - gocyclo # See cyclop.
  - inamedparam # A context needs no name.
  - ireturn # Some functions return one of several types.
  - maintidx # See funlen.
  - mnd # Numbers in tables need no names.
  - nilerr # Some errors only say that there is nothing to report, or that the user has stopped the command.
  - nilnil # A nil result can mean "none". The comments say where.
  - nlreturn # White space is a matter of taste.
  - noinlineerr # `if err := …; err != nil` keeps err where it is used.
  - nonamedreturns # Names tell two results of one type apart.
  - paralleltest # CI has two cores, and the slow tests run real servers.
  - prealloc # Benchmarks show the allocations that matter.
  - recvcheck # Some types have both value and pointer methods on purpose.
  - tagalign # White space is a matter of taste.
  - tagliatelle # The APIs define the names in JSON.
  - testpackage # Some tests need unexported names.
  - varnamelen # Short names for short scopes, as in the standard library.
  - wsl # Replaced by wsl_v5.
  - wsl_v5 # White space is a matter of taste.
  settings:
    depguard:
      # No program imports another, except that the plugin runs the function. ARCHITECTURE.md has the picture.
      rules:
        shared:
          files:
          - '${base-path}/{apis,internal,package}/**'
          - '!${base-path}/internal/simulator/**'
          - '!$test'
          deny:
          - &agent {pkg: github.com/function-chroma/function-chroma/agent, desc: Move what you need to internal.}
          - &function {pkg: github.com/function-chroma/function-chroma/function, desc: Move what you need to internal.}
          - &plugin {pkg: github.com/function-chroma/function-chroma/plugin, desc: Move what you need to internal.}
        # The simulator runs the function, for the plugin's previews and for the function's tests.
        simulator:
          files: ['${base-path}/internal/simulator/**', '!$test']
          deny: [*agent, *plugin]
        agent:
          files: ['${base-path}/agent/**', '!$test']
          deny: [*function, *plugin]
        function:
          files: ['${base-path}/function/**', '!$test']
          deny: [*agent, *plugin]
        plugin:
          files: ['${base-path}/plugin/**', '!$test']
          deny: [*agent]
        # The plugin predicts what the function does, and explains it. This list may shrink, but must not grow.
        plugin-function:
          files: ['${base-path}/plugin/**', '!$test']
          list-mode: lax
          deny: [*function]
          allow:
          - github.com/function-chroma/function-chroma/function/composition$
          - github.com/function-chroma/function-chroma/function/composition/observe$
          - github.com/function-chroma/function-chroma/function/decider/distributed$
          - github.com/function-chroma/function-chroma/function/decider/distributed/chart$
          - github.com/function-chroma/function-chroma/function/decider/singlenode$
          - github.com/function-chroma/function-chroma/function/decider/singlenode/growth$
          - github.com/function-chroma/function-chroma/function/decider/singlenode/objects$
          - github.com/function-chroma/function-chroma/function/decider/vald$
          - github.com/function-chroma/function-chroma/function/decider/vald/release$
          - github.com/function-chroma/function-chroma/function/decider/vald/restarts$
          - github.com/function-chroma/function-chroma/function/decider/vald/values$
          - github.com/function-chroma/function-chroma/function/feature/backup$
          - github.com/function-chroma/function-chroma/function/feature/clients$
          - github.com/function-chroma/function-chroma/function/feature/compaction$
          - github.com/function-chroma/function-chroma/function/feature/gateway$
          - github.com/function-chroma/function-chroma/function/shared/access$
          - github.com/function-chroma/function-chroma/function/shared/admission$
          - github.com/function-chroma/function-chroma/function/shared/ledger$
          - github.com/function-chroma/function-chroma/function/shared/nodes$
          - github.com/function-chroma/function-chroma/function/shared/previous$
          - github.com/function-chroma/function-chroma/function/shared/protocol$
          - github.com/function-chroma/function-chroma/function/shared/reconcile$
          - github.com/function-chroma/function-chroma/function/shared/workload$
        commands:
          files:
          - '${base-path}/plugin/*/**'
          - '!${base-path}/plugin/{cmd/root,kubectl-chroma}/**'
          - '!$test'
          deny:
          - {pkg: github.com/function-chroma/function-chroma/plugin/cmd, desc: Move what you need to a library in plugin.}
        agent-commands:
          files: ['${base-path}/agent/*/**']
          deny:
          - {pkg: github.com/function-chroma/function-chroma/agent/cmd, desc: Move what you need to a library in agent.}
        situations:
          files: ['${base-path}/agent/volume/**', '!$test']
          deny:
          - {pkg: github.com/function-chroma/function-chroma/agent/volume/prepare, desc: Move what you need to agent/volume.}
          - {pkg: github.com/function-chroma/function-chroma/agent/volume/keeper, desc: Move what you need to agent/volume.}
          - {pkg: github.com/function-chroma/function-chroma/agent/volume/snapshot, desc: Move what you need to agent/volume.}
        agent-programs:
          files: ['${base-path}/agent/**', '!${base-path}/agent/restic/**', '!$test']
          deny:
          - {pkg: os/exec, desc: Only agent/restic runs a program.}
        product:
          files: ['${base-path}/{agent,apis,function,internal,package,plugin}/**', '!$test']
          deny:
          - {pkg: github.com/function-chroma/function-chroma/test, desc: Only tests may use it.}
        # The layers of the function, from the top: composition, decider, feature, shared.
        deciders:
          files: ['${base-path}/function/decider/**', '!$test']
          deny:
          - &composition {pkg: github.com/function-chroma/function-chroma/function/composition, desc: A layer imports only those below it.}
        parts:
          files: ['${base-path}/function/decider/singlenode/*/**', '!$test']
          deny:
          - {pkg: github.com/function-chroma/function-chroma/function/decider/singlenode$, desc: A part gets what it needs as input.}
        features:
          files: ['${base-path}/function/feature/**', '!$test']
          deny:
          - *composition
          - &decider {pkg: github.com/function-chroma/function-chroma/function/decider, desc: A feature gets what it needs as input.}
        function-shared:
          files: ['${base-path}/function/shared/**', '!$test']
          deny:
          - *composition
          - *decider
          - {pkg: github.com/function-chroma/function-chroma/function/feature, desc: A layer imports only those below it.}
    dupword:
      ignore: [coordinator, kubectl] # A program and its only argument; a comment before a command.
    exhaustive:
      default-signifies-exhaustive: true
      # A switch usually handles only a few reasons.
      ignore-types: ['finding\.Reason$', 'reflect\.Kind$']
    forbidigo:
      forbid:
      - pattern: ^fmt\.Print(|f|ln)$
        msg: Write to the stream that the command was given.
      - pattern: \.Skip(|f|Now)$
        msg: Use test/support/skip, so that CI notices a test that does not run.
    gocognit:
      min-complexity: 30
    gosec:
      excludes:
      - G101 # Names of keys in Secrets are not credentials.
    govet:
      enable-all: true
      disable:
      - fieldalignment # Fields are in reading order.
      - shadow # Inner scopes declare their own err.
    lll:
      line-length: 160
    misspell:
      ignore-rules: [clas, defualt] # Typing errors of users, in tests.
    nolintlint:
      require-explanation: true
      require-specific: true
    perfsprint:
      # All messages use the same functions.
      errorf: false
      strconcat: false
      concat-loop: false # Output for users is short.
    predeclared:
      ignore: [print, real] # The built-in functions are not used.
    revive:
      rules:
      - name: exported
        arguments: [disableStutteringCheck]
      - name: package-comments
      - name: error-strings
      - name: context-as-argument
      - name: unused-parameter
      - name: indent-error-flow
    staticcheck:
      checks:
      - all
      - -ST1000 # revive's package-comments.
      - -ST1020 # revive's exported.
      - -QF1001 # The shorter condition is not always the clearer one.
      - -QF1008 # The name of an embedded field can make code clearer.
    thelper:
      # Functions in test tables are not helpers.
      test: {begin: false, first: false, name: true}
      tb: {begin: false, first: false, name: false}
      fuzz: {begin: false, first: false, name: false}
    wrapcheck:
      # The project's own errors already have this context.
      ignore-package-globs:
      - github.com/function-chroma/function-chroma/*
      - github.com/function-chroma/function-chroma/**
      # These errors name the object or the file themselves.
      - cmp
      - os
      - bytes
      - encoding/json
      - k8s.io/**
      - github.com/vdaas/vald-client-go/** # An interceptor adds the method.
      # There is no way to report that the terminal cannot be written to.
      extra-ignore-sigs: [fmt.Fprint, .Encode(, .Write(, .WriteString(, .Err(]
  exclusions:
    generated: strict
    presets:
    - std-error-handling
    rules:
    # Tests repeat values, contain generated keys and run programs that they built.
    - path: _test\.go$
      linters: [dupl, errcheck, errchkjson, forcetypeassert, gochecknoglobals, gocognit, gosec, musttag, perfsprint, protogetter, unparam, wrapcheck]
    # controller-gen reads a marker only from one line.
    - source: '^\s*// \+kubebuilder:'
      linters: [lll]
    # Tests run their own programs and files, and report the context themselves.
    - path: ^test/
      linters: [gosec, wrapcheck]
    - path: ^test/support/skip/
      linters: [forbidigo]
    # The agent reads and writes the files of its own volume.
    - path: ^agent/
      text: G304|G703
    # The linter can miss that a version is encoded as text.
    - path: ^agent/cmd/prepare/inspect\.go$
      linters: [musttag]
    # These packages imitate the API server's messages. The simulator needs a seeded random generator.
    - path: ^internal/simulator/|^test/support/(fakeapi|fixture)/
      text: error strings should not
    - path: ^internal/simulator/
      linters: [gosec, wrapcheck]
    - path: ^internal/simulator/
      text: G404
    # The fixture serves data that it read from JSON, and finds golden files by test name.
    - path: ^test/(demo|support/fakeapi|support/fixture)/
      linters: [errchkjson, forcetypeassert]
    - path: ^test/support/fixture/
      text: G304
    # Output for users is short.
    - linters: [modernize]
      text: stringsbuilder
    # All tests of the package run in parallel with each other's cases only.
    - path: ^test/scenarios/distributed/
      linters: [tparallel]
    # Errors of the reader of a pickle get their context in readIDs. The folder of an index is the volume's own.
    - path: ^agent/volume/hnsw/
      text: error returned from external package|G304
    # Cobra passes the context to the commands.
    - path: ^(plugin/cmd/root|test/demo)/
      linters: [contextcheck]
    # Generators and package builds run Go, and read and write the project's own files.
    - path: /generate/|^package/build/
      text: G204|G301|G304|G306|G703

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable:
  - gofmt
