"""The library's only logger. Applications configure it by its name."""

import logging

log = logging.getLogger("quorumlog")
