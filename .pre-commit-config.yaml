# The tools of the active environment (pip install -e '.[dev]'), so that a commit is judged as tox judges it.
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        entry: python -m ruff check --fix --force-exclude
        language: system
        types_or: [python, pyi]
        require_serial: true
      - id: ruff-format
        name: ruff format
        entry: python -m ruff format --force-exclude
        language: system
        types_or: [python, pyi]
        require_serial: true
      - id: contracts
        name: layers
        entry: lint-imports --no-cache
        language: system
        files: ^django_durable/.*\.py$
        pass_filenames: false
      - id: words
        name: no paths of one machine, package indexes, unfinished marks or merge conflicts
        entry: >-
          (?x) (?<![\w.~-])/(?:work|root|home|Users|tmp)/\w
          | --(?:extra-)?index-url | https?://\S+/simple\b
          | \b(?:FIXME|XXX|HACK)\b | (?i:lorem[ ]ipsum)
          | ^(?:<{7}|>{7})[ ]
        language: pygrep
        types: [text]
        exclude: ^\.pre-commit-config\.yaml$
      - id: house
        name: imports, SQL headers, translations, the wheel
        entry: python -m pytest -q tests/meta
        language: system
        pass_filenames: false
        stages: [pre-push]
      - id: types
        name: mypy
        entry: python -m mypy
        language: system
        types_or: [python, pyi]
        pass_filenames: false
        stages: [pre-push]
