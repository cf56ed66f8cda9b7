# Every night, the whole of what `make check-all` samples on each change.
name: nightly

on:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: ${{ matrix.step }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        # The steps that FULL=1 changes. Each takes up to a few hours, so each has its own machine.
        step: [handouts, selftest, variations, bugs]
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal --component rustfmt
      - run: rustup default stable
      - run: make check-all FULL=1 STEPS=${{ matrix.step }}
      - name: Keep the logs of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures-${{ matrix.step }}
          path: target/course/build/lab
