# Every night, the sweep goes on where it stopped.
name: nightly

on:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v6
        with:
          # The step `upgrade` checks out earlier releases.
          fetch-depth: 0
      - run: rustup toolchain install stable --component rust-analyzer,rust-src
      - run: rustup toolchain install 1.88 --profile minimal
      - run: rustup default stable
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo apt-get update
      - run: >
          sudo apt-get install -y --no-install-recommends valgrind qemu-user gcc-aarch64-linux-gnu
          libc6-dev-arm64-cross gcc-mingw-w64-x86-64-win32 wine wine64
      - uses: actions/cache/restore@v4
        with:
          path: target/sweep.json
          key: sweep-${{ github.run_id }}
          restore-keys: sweep-
      - run: make sweep FOR=4h
      - uses: actions/cache/save@v4
        if: always()
        with:
          path: target/sweep.json
          key: sweep-${{ github.run_id }}
      - name: Keep the logs of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures
          path: target/checks
