#!/usr/bin/python3 -B
"""Runs a member of etcd, and ends it if only its disk hangs.

Such a member would still renew Patroni's leases, but no longer tell it of changes.
"""

import os
import sys
import time

from disk import DiskWatch
from peers import ETCD_MEMBERS, NAME, ask_etcd, other_disks, serve
from program import kill_server, supervise
from rules import ETCD_PATIENCE_S, do_better

DATA = "/data/etcd3"
PEER_URL = f"http://{NAME}:2380"
# A reboot stops this member together with the database beside it. That may be the primary, which
# needs etcd to give up its lock: otherwise its successor waits until the lock expires.
STOP_DELAY_S = 5

SETTINGS = {
    "name": NAME,
    "data-dir": DATA,
    "listen-client-urls": "http://0.0.0.0:2379",
    "advertise-client-urls": f"http://{NAME}:2379",
    "listen-peer-urls": "http://0.0.0.0:2380",
    "initial-advertise-peer-urls": PEER_URL,
    "initial-cluster": ",".join(f"{name}=http://{name}:2380" for name in ETCD_MEMBERS),
    "auto-compaction-retention": "1h",
    # etcd keeps this many entries in memory.
    "snapshot-count": 10000,
    "heartbeat-interval": 200,
    "election-timeout": 1500,
    "log-level": "warn",
}


def replace_entry(members: list[dict]) -> None:
    own = next((member for member in members if PEER_URL in member["peerURLs"]), None)
    if own is not None:
        # Only a member that has run before is listed with an address for clients.
        if "clientURLs" not in own:
            return
        ask_etcd("cluster/member/remove", {"ID": own["ID"]})
    ask_etcd("cluster/member/add", {"peerURLs": [PEER_URL]})


def join() -> str:
    """Prepares the start without data, and returns whether the cluster is new or existing."""
    members = None
    while True:
        # If it reaches a peer, etcd itself refuses to found a cluster for the second time.
        has_peer = any(other_disks())
        try:
            members = ask_etcd("cluster/member/list", {})["members"]
            replace_entry(members)
            return "existing"
        except ConnectionError as error:
            if members is None and has_peer:
                return "new"
            print(f"waiting for the other members: {error}", flush=True)
            time.sleep(2)


def main() -> None:
    if os.path.exists("/data/etcd"):
        sys.exit(
            "this volume has the data of an older etcd, and stays as it is: "
            "copy the database to a new stack, as Shoal's guide to PostgreSQL describes"
        )
    disk = DiskWatch()
    serve({"/disk": disk.state})
    state = "existing" if os.path.exists(f"{DATA}/member/wal") else join()
    flags = [f"--{name}={value}" for name, value in SETTINGS.items()]
    for _ in supervise(["etcd", f"--initial-cluster-state={state}", *flags], STOP_DELAY_S):
        if disk.state().hung_s >= ETCD_PATIENCE_S and do_better(other_disks(), ETCD_PATIENCE_S):
            kill_server()
            sys.exit(f"{NAME} has stopped, because its disk does not answer")


main()
