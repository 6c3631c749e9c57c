# Runs the two tiers of .ci/run as separate jobs, and checks the dependencies, on each push.
# The release tier runs weekly, and before each release.
name: Checks

on:
  push:
    branches: ["**"]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_call:
    inputs:
      release:
        description: Also run the release tier
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        tier: ${{ fromJSON((inputs.release || github.event_name == 'schedule') && '["basic", "system", "release"]' || '["basic", "system"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.tier == 'release' && 240 || 90 }}
    env:
      CARGO_INCREMENTAL: 0
    container:
      # Debian has packages of all the servers and of Chromium.
      image: rust:1.100-bookworm
      # The crash tests leave orphaned processes, which something must reap.
      # The release tier's group `package` boots systemd in a nested container, which needs root with all its privileges.
      options: ${{ matrix.tier == 'release' && '--init --privileged' || '--init' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # A checkout makes the project's own crates look new, so only their dependencies are reused.
      - uses: actions/cache@v5
        with:
          path: |
            /usr/local/cargo/registry
            ~/.npm
            ~/.m2
            target
          key: ${{ matrix.tier }}-rust-1.100-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'app/web/package-lock.json') }}
          restore-keys: ${{ matrix.tier }}-rust-1.100-
      - if: matrix.tier != 'basic'
        run: cargo xtask setup --yes
      - run: cargo xtask test ${{ matrix.tier }}
        env:
          INQUEST_LINT_BUILDS: ${{ matrix.tier == 'system' && 1 || 0 }}
      - name: Keep the project's own programs and the test container out of the cache
        run: |
          rm -rf target/package
          find target -type f -size +100M -perm -u+x -delete

  dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check licenses bans sources
