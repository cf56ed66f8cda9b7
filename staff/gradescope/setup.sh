#!/usr/bin/env bash
# Gradescope runs this once, as root, when it builds its image. docs/grading.md says what to pack.
set -euo pipefail
export CARGO_HOME=/opt/cargo RUSTUP_HOME=/opt/rustup

apt-get update
apt-get install -y build-essential curl
curl -sSf https://sh.rustup.rs |
    sh -s -- -y --no-modify-path --default-toolchain 1.95 --profile minimal -c rustfmt

# Submissions run as the user `nobody`, who can reach neither the solutions nor the seeds.
chmod 700 /autograder/source
mkdir -m 700 /autograder/grades
install -m 600 /autograder/source/seeds.toml /autograder/grades/.seeds.toml

# Grading our own solution compiles the kit, and shows that it works.
ln -s raftlab /autograder/source/reference
bash /autograder/source/run_autograder /autograder/source/reference
