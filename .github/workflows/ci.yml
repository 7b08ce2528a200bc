# One job for each usual stage of .ci/run. This file passes actionlint, but it hasn't run on GitHub yet.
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
    timeout-minutes: ${{ matrix.minutes }}
    strategy:
      fail-fast: false
      matrix:
        include: # Each limit is about twice the stage's time on two cores, with its installation.
          - { stage: lint, minutes: 4 }
          - { stage: types, minutes: 5 }
          - { stage: docs, minutes: 4 }
          - { stage: package, minutes: 4 }
          - { stage: quick, minutes: 8 }
          - { stage: slow, minutes: 30 }
          - { stage: stack, minutes: 7 }
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Some tests take earlier releases from the history.
      - uses: actions/setup-python@v6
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
    timeout-minutes: 3
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
      - uses: actions/download-artifact@v5
        with:
          path: build/reports
          merge-multiple: true
      - run: python3 -m tests.meta.check_skips build/reports/*.xml
