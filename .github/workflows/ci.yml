# One job for each stage of .ci/run. This file passes actionlint, but it hasn't run on GitHub yet.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage: [lint, types, docs, package, quick, oldest, newest, slow, stack]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Some tests take earlier releases from the history.
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.stage == 'oldest' || matrix.stage == 'newest'
      - run: .ci/run ${{ matrix.stage }}
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: ${{ matrix.stage }}
          path: build/reports
          if-no-files-found: ignore

  every-test-has-run:
    needs: stage
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          path: build/reports
          merge-multiple: true
      - run: python3 -m tests.meta.check_skips build/reports/*.xml
