"""Runs `python -m quorumlog`."""

import sys

from ._command.main import main
from ._command.options import limit_exit_time

if __name__ == "__main__":
    status = main(sys.argv[1:])
    limit_exit_time()
    sys.exit(status)
