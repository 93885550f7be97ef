# This workflow has not been run on GitHub. It only calls .ci/run, which defines all checks.
#
# That script fails if a test is skipped, and the tests of control-group faults need cgroup v1: see
# docs/internals/test-suite.md#requirements. On a runner with only cgroup v2, it therefore cannot pass.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # As root, for apt, network namespaces and loop devices. sudo would drop micromamba from the PATH.
      - run: sudo env "PATH=$PATH" .ci/run
