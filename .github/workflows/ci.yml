# docs/operations/platforms.md describes what each job covers.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    name: Linux, Node.js ${{ matrix.node }}, ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # Together, the jobs of Node.js 22 run what .ci/run does.
    strategy:
      fail-fast: false
      matrix:
        include:
          - { node: 22, name: static checks, command: node scripts/check.mjs --ci }
          - { node: 20, name: quick, command: npm test }
          - { node: 22, name: quick, command: npm test }
          - { node: 24, name: quick, command: npm test }
          - { node: 26, name: quick, command: npm test }
          - { node: 22, name: slow unit, command: npm test -- slow unit }
          - { node: 22, name: slow cluster, command: npm test -- slow cluster }
          - { node: 22, name: slow desktop, command: npm test -- slow desktop }
          - { node: 22, name: slow browser, command: npm test -- slow browser }
    # As root on Debian, the scripts install the system packages that the suites need. --init reaps orphaned processes.
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Let Git use a checkout that another user owns
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: test-results-linux-${{ matrix.node }}-${{ matrix.name }}
          path: test-results
          if-no-files-found: ignore

  portable:
    name: ${{ matrix.os }}, Node.js ${{ matrix.node }}, portable tests and lessons
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-latest, node: '20.19' }
          - { os: windows-latest, node: '20.19' }
          # In this version, fs.rmSync skips paths with non-ASCII characters (nodejs/node#61067).
          - { os: windows-latest, node: '24.12.0' }
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - name: Install and build
        run: npm run build
      - name: Check formatting and line endings
        run: npm run lint
      - name: Run the portable unit tests
        run: npm test -- unit --portable
      - name: Run every lesson on real nodes
        if: runner.os == 'macOS'
        run: node out/main/cli.js lesson --all
      - name: Run the command line, the test cluster and every lesson
        if: runner.os == 'Windows'
        run: node scripts/windows/checks.mjs
      - name: Download Electron and package the app
        run: npm run package
      # The desktop tests have run only on Linux and need a large display, so a failure does not fail the job.
      - name: Run the desktop app (advisory)
        continue-on-error: true
        timeout-minutes: 15
        run: npx playwright test --project desktop --workers 1 test/e2e/main-job.quick.spec.ts
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: test-results-${{ matrix.os }}-${{ matrix.node }}
          path: test-results
          if-no-files-found: ignore
