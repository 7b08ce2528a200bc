# The checks of a release, with more random cases. This file passes actionlint, but it hasn't run on GitHub yet.
name: Nightly

on:
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        stage: [quick, slow, stack, versions, simulation, mutants, soak, conformance]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Some tests take earlier releases from the history.
      - uses: actions/setup-python@v6
      - uses: mamba-org/setup-micromamba@v2 # for the older versions of PostgreSQL
      - run: .ci/run ${{ matrix.stage }}
        env:
          NIGHTLY: "1"
