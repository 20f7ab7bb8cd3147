#!/usr/bin/python3 -B
"""Runs Patroni with two changes for which it has no settings."""

import logging
from functools import partialmethod


def is_news(record: logging.LogRecord) -> bool:
    """Patroni would log these lines every two seconds."""
    return not str(record.msg).startswith(("no action.", "Lock owner:"))


# Patroni's helper processes import this file, too.
if __name__ == "__main__":
    from patroni.__main__ import main
    from patroni.dcs.etcd import DnsCachingResolver as Resolver

    # A member of etcd gets a new address when it restarts. Patroni would try the old one for ten
    # minutes, and could lose its lock when another member fails.
    Resolver.__init__ = partialmethod(Resolver.__init__, cache_time=2, cache_fail_time=2)
    for name in ("patroni.__main__", "patroni.ha"):
        logging.getLogger(name).addFilter(is_news)
    main()
