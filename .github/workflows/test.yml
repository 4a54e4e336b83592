# Runs `.ci/run --all`. Also runs the unit and integration tests on each supported version of Node, for a release on macOS
# and Windows too.
name: Test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      runners:
        description: The machines to test on, as a JSON list
        type: string
        required: true
permissions:
  contents: read
jobs:
  ci:
    name: .ci/run
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # `.ci/install` takes its programs from Debian, and the network lab needs root with all capabilities.
    container:
      image: rust:1.95-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: "20"
      - uses: actions/cache@v5
        with:
          path: ~/.cache/meshwork
          key: programs-${{ hashFiles('.ci/install', 'interop/Cargo.lock', 'scripts/lib/kafka-programs.mjs', 'scripts/lib/nats-server.mjs', 'scripts/lib/postgres-programs.mjs') }}
          restore-keys: programs-
      - run: git config --global --add safe.directory '*' && apt-get update && apt-get install -y python3-pip
      - run: .ci/run --all
  test:
    name: Node ${{ matrix.node }} on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        runner: ${{ fromJSON(inputs.runners || '["ubuntu-24.04"]') }}
        node: ["20.19", "22", "24", "26"]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - run: npm test -- unit integration --verbose
