# How Read the Docs builds the manual. The stage `docs` of .ci/run makes the same build.
version: 2

build:
  os: ubuntu-24.04
  tools:
    python: "3.15"

python:
  install:
    - method: pip
      path: .
      extra_requirements: [docs]

sphinx:
  configuration: docs/conf.py
  fail_on_warning: true
