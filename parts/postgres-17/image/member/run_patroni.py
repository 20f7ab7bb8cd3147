#!/usr/bin/python3 -B
"""Runs Patroni with some changes for which it has no settings."""

import logging
from functools import partialmethod


def is_news(record: logging.LogRecord) -> bool:
    """Patroni would log these lines every two seconds."""
    return not str(record.msg).startswith(("no action.", "Lock owner:"))


def forget_addresses_soon() -> None:
    """A member of etcd gets a new address when it restarts.

    Patroni would try the old one for ten minutes, and could lose its lock if another member fails.
    """
    from patroni.dcs.etcd import DnsCachingResolver as Resolver

    Resolver.__init__ = partialmethod(Resolver.__init__, cache_time=2, cache_fail_time=2)


def outlast_stalls_of_etcd() -> None:
    """A leader of etcd that has stalled refuses the renewal of a lease with an unclassified error.

    Patroni would take that for a lost lock, and stop PostgreSQL. After an error of the connection,
    it asks the other members instead, and then enters its failsafe mode.
    """
    from patroni.dcs.etcd3 import Etcd3Client, Unknown

    read = Etcd3Client._handle_server_response

    def read_or_move_on(client, response):
        try:
            return read(client, response)
        except Unknown as error:
            raise ConnectionError(repr(error)) from error

    Etcd3Client._handle_server_response = read_or_move_on


def outlast_slow_queries() -> None:
    """Patroni's query for the server's state may exceed its timeout of two seconds.

    That error would end the round, even before the failsafe mode has told the replicas that the
    primary is alive. After a RetryFailedError, Patroni goes on with the role that it knows.
    """
    from patroni.postgresql import Postgresql
    from patroni.postgresql.connection import NamedConnection
    from patroni.utils import RetryFailedError
    from psycopg2.errors import QueryCanceled

    query, settings = Postgresql._query, NamedConnection._conn_kwargs.fget

    def query_or_give_up(server, sql, *values):
        try:
            return query(server, sql, *values)
        except QueryCanceled as error:
            if sql != server.cluster_info_query:
                raise
            raise RetryFailedError(repr(error)) from error

    # No timeout ends a wait for the lock of pg_stat_statements, which its cleanup holds for long.
    def untracked(connection):
        given = settings(connection)
        return {**given, "options": f"{given.get('options', '')} -c pg_stat_statements.track=none"}

    Postgresql._query = query_or_give_up
    NamedConnection._conn_kwargs = property(untracked)


# Patroni's helper processes import this file, too.
if __name__ == "__main__":
    from patroni.__main__ import main

    forget_addresses_soon()
    outlast_stalls_of_etcd()
    outlast_slow_queries()
    for name in ("patroni.__main__", "patroni.ha"):
        logging.getLogger(name).addFilter(is_news)
    main()
