# Runs .ci/run and checks the dependencies on each push. The release tier runs weekly, and before each release.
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
        tier: ${{ fromJSON((inputs.release || github.event_name == 'schedule') && '["system", "release"]' || '["system"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      # Debian has packages of all the servers and of Chromium.
      image: rust:1.95-bookworm
      # The crash tests leave orphaned processes, which something must reap.
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Basic and system tiers
        if: matrix.tier == 'system'
        run: bash .ci/run
      - name: Release tier
        if: matrix.tier == 'release'
        run: cargo xtask setup --yes && cargo xtask test release

  dependencies:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check licenses bans sources
