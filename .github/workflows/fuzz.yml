# Every night, a minute of random input for each fuzz target (checks/fuzz/README.md).
# The schedule counts only in a repository whose variable NIGHTLY is `true`.
name: fuzz

on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  fuzz:
    name: ${{ matrix.target }}
    if: github.event_name != 'schedule' || vars.NIGHTLY == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        target: [labgob_decode, linear_formats]
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install nightly --profile minimal
      - run: cargo install cargo-fuzz --locked
      - run: mkdir -p checks/fuzz/corpus/${{ matrix.target }}
      - name: A minute, from the committed inputs on
        run: >-
          cargo +nightly fuzz run --fuzz-dir checks/fuzz ${{ matrix.target }}
          checks/fuzz/corpus/${{ matrix.target }} checks/fuzz/seeds/${{ matrix.target }}
          -- -max_total_time=60
      - name: Keep the input that failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.target }}
          path: checks/fuzz/artifacts
