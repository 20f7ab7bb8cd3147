#!/usr/bin/python3 -B
"""Runs Patroni with a short memory for the addresses of etcd, for which it has no setting.

A member of etcd gets a new address when it restarts. Patroni would try the old one for ten
minutes, and so lose its lock when another member fails.
"""

from functools import partialmethod

from patroni.__main__ import main

if __name__ == "__main__":
    from patroni.dcs import etcd

    resolver = etcd.DnsCachingResolver
    resolver.__init__ = partialmethod(resolver.__init__, cache_time=2, cache_fail_time=2)
    main()
