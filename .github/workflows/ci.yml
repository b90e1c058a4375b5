name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_call:
    inputs:
      release:
        description: Also run the nightly stages, and keep the packages.
        type: boolean
        required: true

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # The stages install Debian's packages, and create namespaces and loop devices.
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates curl git procps unzip
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The stage upgrade builds an older commit.
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - if: github.event_name == 'schedule' || inputs.release
        uses: mamba-org/setup-micromamba@v2
      - if: github.event_name == 'schedule' || inputs.release
        run: .ci/nightly
      - run: .ci/run
      - if: inputs.release
        uses: actions/upload-artifact@v4
        with:
          name: packages
          path: target/packages
