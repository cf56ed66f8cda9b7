# What must hold of every change.
name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

env:
  CARGO_TERM_COLOR: always
  # Clippy's lints are errors, and each Rust adds some. The job `stable` tries the newest.
  RUST: "1.95"

jobs:
  check:
    name: the gate (Linux)
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install "$RUST" --profile minimal --component rustfmt,clippy
      - run: rustup toolchain install 1.88 --profile minimal
      - run: rustup default "$RUST"
      - uses: Swatinem/rust-cache@v2
      - name: Install the sandbox for grading
        run: |
          sudo apt-get install -y bubblewrap
          sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: make check
      - run: make check-all STEPS=gate
        if: ${{ !cancelled() }}
      - name: Keep the logs of what failed
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures
          path: |
            target/checks
            target/lab
      - name: Keep the screens of the picture
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: pictures
          path: target/pictures/*.png

  # A failure here means work for the maintainers, and blocks no change.
  stable:
    name: the newest Rust
    runs-on: ubuntu-latest
    timeout-minutes: 60
    continue-on-error: true
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal --component rustfmt,clippy
      - run: rustup toolchain install 1.88 --profile minimal
      - run: rustup default stable
      - run: make check STEPS="format clippy rustdoc unit-tests simulated layouts"

  # A student's commands, on the systems that the sweep can only emulate or link for.
  systems:
    name: a student's commands (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04-arm, macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install ${{ env.RUST }} --profile minimal --component rustfmt
      - run: rustup default ${{ env.RUST }}
      - run: cargo test --package labos
      - run: cargo lab learn DIR=../my-raft THROUGH=2B
      - run: cargo lab test TEST="1 2 3 4 5" SEEDS=1 OPTIMIZED=0
      - run: cargo test -p raft-tests --test part_2a
        working-directory: ../my-raft
      - run: cargo lab finish-2B
        working-directory: ../my-raft
      - name: Look at a failure, because 2C is not filled in
        shell: bash
        working-directory: ../my-raft
        run: |
          cargo lab test-2C || test $? = 1
          cargo lab replay || test $? = 1
          cargo lab log
          cargo lab picture

  # The build and the unit tests, where `make check` does not run whole.
  unit-tests:
    name: unit tests (${{ matrix.name }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: macOS
            os: macos-latest
            rust: "1.95"
          # The rust-version of Cargo.toml.
          - name: oldest Rust
            os: ubuntu-latest
            rust: "1.88"
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install ${{ matrix.rust }} --profile minimal --component rustfmt
      - run: rustup default ${{ matrix.rust }}
      - uses: Swatinem/rust-cache@v2
      # With the optimization that students get.
      - run: make unit-tests OPTIMIZED=1
