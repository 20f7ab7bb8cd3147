"""Decides when a member gives up its role or its data. Pure."""

from typing import NamedTuple

# etcd goes first, so that the replicas use other members of etcd when the primary steps down.
ETCD_PATIENCE_S = 10
PRIMARY_PATIENCE_S = 15


class Disk(NamedTuple):
    """What a member knows of its own disk."""

    # How long the present write has waited.
    hung_s: float
    # How long all writes have failed.
    failed_s: float
    # How long all writes have been quick.
    quick_s: float


def do_better(peers: list[Disk | None], patience_s: float) -> bool:
    """Both others are needed: for a majority of etcd, and for a primary with a replica."""
    return all(peer is not None and peer.quick_s >= patience_s for peer in peers)


def cannot_write(disk: Disk, wal_idle_s: float) -> bool:
    """A primary whose log still reaches the replicas is only slow."""
    return max(disk.failed_s, min(disk.hung_s, wal_idle_s)) >= PRIMARY_PATIENCE_S


def why_unready(status: dict) -> str:
    """`status` is what Patroni reports of a member that fails its ready check."""
    if not status:
        return "Patroni does not answer"
    if status.get("state") != "running":
        return f'PostgreSQL is in the state "{status.get("state")}"'
    if status.get("role") == "primary":
        return "it does not hold the primary's lock"
    if status.get("replication_state") != "streaming":
        return "it receives no log from a primary"
    return "it is more than 64 MB behind the primary"


def has_successor(name: str, sync: dict) -> bool:
    """`sync` is Patroni's record of the members that have all commits."""
    return sync.get("leader") == name and bool(sync.get("sync_standby"))


def is_left_behind(name: str, senders: list[tuple[str, str]]) -> bool:
    """Whether the primary sends nothing to this member, while another replica has all commits.

    `senders` has the name and the `sync_state` of each replica that streams or catches up.
    """
    states = dict(senders)
    return name not in states and "sync" in states.values()
