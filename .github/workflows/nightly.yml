# Every night, `make check-all` runs whole, and the sweep goes on where it stopped.
# The schedule counts only in a repository whose variable NIGHTLY is `true`.
name: nightly

on:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  # The same as in check.yml.
  RUST: "1.95"

jobs:
  # The builds of both parts together exceed the 14 GB that a runner is sure to have.
  check-all:
    if: github.event_name != 'schedule' || vars.NIGHTLY == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        steps: [gate, nightly]
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install "$RUST" --profile minimal --component rustfmt,clippy
      - run: rustup toolchain install 1.88 --profile minimal
      - name: Install the newest Rust that the manual names
        run: |
          rustup toolchain install 1.96 --profile minimal
          echo "RUST_NEWEST=$(dirname "$(rustup which --toolchain 1.96 cargo)")" >> "$GITHUB_ENV"
      - run: rustup default "$RUST"
      - uses: mamba-org/setup-micromamba@v3
      - name: Install the sandbox for grading
        run: |
          sudo apt-get install -y bubblewrap
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: make check-all STEPS=${{ matrix.steps }}
      - name: Keep the logs of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures-${{ matrix.steps }}
          path: target/checks

  sweep:
    if: github.event_name != 'schedule' || vars.NIGHTLY == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v6
        with:
          # The step `upgrade` checks out earlier releases.
          fetch-depth: 0
      - run: rustup toolchain install "$RUST" --component rust-analyzer,rust-src
      - run: rustup toolchain install 1.88 --profile minimal
      - run: rustup default "$RUST"
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update
      - run: >
          sudo apt-get install -y --no-install-recommends valgrind qemu-user gcc-aarch64-linux-gnu
          libc6-dev-arm64-cross gcc-mingw-w64-x86-64-win32 wine wine64
      - uses: actions/cache/restore@v5
        with:
          path: target/sweep.json
          key: sweep-${{ github.run_id }}
          restore-keys: sweep-
      - run: make sweep FOR=4h
      - uses: actions/cache/save@v5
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
