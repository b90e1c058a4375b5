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
  plan:
    runs-on: ubuntu-24.04
    outputs:
      commands: ${{ steps.list.outputs.commands }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: list
        env:
          NIGHTLY: ${{ github.event_name == 'schedule' || inputs.release }}
        run: |
          echo run >commands
          [ "$NIGHTLY" != true ] || .ci/nightly --list | sed 's/^/nightly /' >>commands
          echo "commands=$(jq -Rnc '[inputs]' commands)" >>"$GITHUB_OUTPUT"

  check:
    needs: plan
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The stages install Debian's packages, and create namespaces and loop devices.
    container:
      image: debian:12
      options: --privileged --init --volume /dev:/dev
    steps:
      - run: |
          apt-get update -qq
          apt-get install -y -qq bzip2 ca-certificates curl git libatomic1 procps unzip
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The stage upgrade builds an older commit.
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v4
        with:
          node-version: "26"
      - if: matrix.command != 'run'
        uses: mamba-org/setup-micromamba@v2
      - run: .ci/${{ matrix.command }}
        env:
          RELEASE: ${{ inputs.release || '' }}
      - if: inputs.release && matrix.command == 'run'
        uses: actions/upload-artifact@v4
        with:
          name: packages
          path: target/packages
