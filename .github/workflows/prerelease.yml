# An early warning about Django's next release. This file passes actionlint, but it hasn't run on GitHub yet.
name: Django pre-release

on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  prerelease:
    runs-on: ubuntu-24.04
    timeout-minutes: 11
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Some tests take earlier releases from the history.
      - uses: actions/setup-python@v6
      - run: .ci/run prerelease
