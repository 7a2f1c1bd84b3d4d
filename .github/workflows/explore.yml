# Runs what `npm test -- all` leaves out. docs/operations/platforms.md describes the jobs.
name: Explore

on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  explore:
    name: Node.js ${{ matrix.node }}, installation, upgrades, etcd and new seeds
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        node: [20, 26]
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # Installation from git clones this checkout.
          fetch-depth: 0
      - name: Let Git use and clone a checkout that another user owns
        run: git config --system --add safe.directory '*'
      - name: Install the programs that the tests run
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends chromium etcd-client etcd-server golang-go python3-redis redis-server
      - run: npm run explore -- --skip window --skip election --skip why
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: test-results-explore-${{ matrix.node }}
          path: test-results
          if-no-files-found: ignore

  # New seeds often find gaps in the models of these parts. CONTRIBUTING.md explains how to read a failure.
  models:
    name: Node.js ${{ matrix.node }}, the window's models on new seeds (advisory)
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    continue-on-error: true
    strategy:
      fail-fast: false
      matrix:
        node: [20, 26]
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: npm run explore -- window election why
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: test-results-models-${{ matrix.node }}
          path: test-results
          if-no-files-found: ignore
