# Builds the native library again if its sources, its patches or the delivered files have changed, and compares the bytes.
name: Native library
on:
  push:
    paths:
      - "packages/iroh-native/**"
      - "scripts/native.mjs"
      - "scripts/audit-crates.mjs"
      - "scripts/lib/native-*.mjs"
      - "scripts/lib/patched-crates.mjs"
      - "scripts/lib/rust-licenses.mjs"
      - "interop/Cargo.*"
      - ".github/workflows/native-library.yml"
  pull_request:
    paths:
      - "packages/iroh-native/**"
      - "scripts/native.mjs"
      - "scripts/audit-crates.mjs"
      - "scripts/lib/native-*.mjs"
      - "scripts/lib/patched-crates.mjs"
      - "scripts/lib/rust-licenses.mjs"
      - "interop/Cargo.*"
      - ".github/workflows/native-library.yml"
  schedule:
    - cron: "17 4 * * 1" # New advisories appear without a change here.
permissions:
  contents: read
jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: cargo install cargo-audit --version 0.22.1 --locked
      - run: node scripts/audit-crates.mjs
  check:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        platform: [linux-x64-gnu, linux-arm64-gnu]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: rustup toolchain install 1.95.0 --profile minimal
      - if: matrix.platform == 'linux-arm64-gnu'
        run: rustup component add --toolchain 1.95.0 rust-src
      - run: npm run native -- --check ${{ matrix.platform }}
      # The Rust tests run in a network namespace, which Ubuntu allows only after this setting.
      - if: matrix.platform == 'linux-x64-gnu'
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 && node scripts/test-crates.mjs --strict
