"""Run one measurement: `python -m tests.benchmarks.shapes.side PRODUCT (install | LOAD SIZE)`."""

import json
import sys
from importlib import import_module

if __name__ == "__main__":
    product = import_module(f"{__package__}.with_{sys.argv[1]}")
    if sys.argv[2] == "install":
        product.install()
    else:
        print(json.dumps(product.LOADS[sys.argv[2]](int(sys.argv[3]))))
