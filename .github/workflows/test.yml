# Runs all unit and integration tests on each supported version of Node. A release runs it on macOS and Windows, too.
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
      - run: npm test -- unit integration
