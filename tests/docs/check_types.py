"""Check the types of the code that new users copy, as strictly as ours: python -m tests.docs.check_types"""

import os
import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.docs.project_files import write_file

ROOT = Path(__file__).resolve().parents[2]
BLOCK = re.compile(r"^```python\n(.*?)^```$", re.MULTILINE | re.DOTALL)
PAGES = ("README.md", "docs/quickstart.md")


def main() -> int:
    with TemporaryDirectory() as folder:
        for page in PAGES:
            app = f"{Path(page).stem.lower()}_shop"  # the example project also has an app called shop
            for code in BLOCK.findall((ROOT / page).read_text()):
                write_file(Path(folder), re.sub(r"\bshop\b", app, code))
        command = [sys.executable, "-m", "mypy", *Path(folder).iterdir()]
        return subprocess.run(command, cwd=ROOT, env=os.environ | {"MYPYPATH": folder}).returncode


if __name__ == "__main__":
    sys.exit(main())
