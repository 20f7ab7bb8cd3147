"""Writes Patroni's settings for this member."""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

import yaml
from parameters import read_parameters
from peers import ETCD_MEMBERS, NAME, ask, read_key, replace_key

# Patroni takes these only from etcd.
SHARED = {
    "max_connections",
    "max_locks_per_transaction",
    "max_prepared_transactions",
    "max_replication_slots",
    "max_wal_senders",
    "max_worker_processes",
    "track_commit_timestamp",
    "wal_keep_size",
    "wal_level",
}


def admin_password() -> str:
    return Path("/run/secrets/admin-password").read_text().rstrip("\r\n")


def user_parameters() -> dict[str, str]:
    """Exits if one is invalid, which stops an update. Patroni would leave it out and go on."""
    libraries = Path(f"/usr/lib/postgresql/{os.environ['PG_MAJOR']}/lib").glob("*.so")
    text = os.environ.get("POSTGRES_PARAMETERS", "")
    parameters, errors = read_parameters(text, {path.stem for path in libraries})
    if errors:
        sys.exit(f"POSTGRES_PARAMETERS: {'; '.join(errors)}")
    flags = [f"--{name}={value}" for name, value in parameters.items()]
    check = ["postgres", "-C", "port", "-D", "/tmp", "--config-file=/dev/null", *flags]
    result = subprocess.run(check, capture_output=True, text=True)
    if result.returncode != 0:
        sys.exit(f"POSTGRES_PARAMETERS: {result.stderr.strip()}")
    return parameters


def await_etcd() -> None:
    """A new etcd claims to be 3.0 until all members have run. Patroni would keep to that API."""
    print("waiting for etcd", flush=True)
    while True:
        answers = [ask(host, 2379, "/version") for host in ETCD_MEMBERS]
        versions = {answer["etcdcluster"] for answer in answers if answer}
        if versions and versions.isdisjoint({"3.0.0", "not_decided"}):
            return
        time.sleep(1)


def share(parameters: dict[str, str]) -> None:
    """Stores the parameters in etcd, unless the database is new."""
    while True:
        try:
            stored = read_key("config")
            if not stored:
                return
            config = json.loads(stored)
            config.setdefault("postgresql", {})["parameters"] = parameters
            if config == json.loads(stored) or replace_key("config", stored, json.dumps(config)):
                return
        except ConnectionError:
            time.sleep(2)


def write_settings() -> str:
    """Returns the path of the file."""
    config = yaml.safe_load(Path(__file__).with_name("patroni.yml").read_text())
    login = {"username": "postgres", "password": admin_password()}
    config["name"] = NAME
    config["restapi"].update(connect_address=f"{NAME}:8008", authentication=login)
    server = config["postgresql"]
    server["connect_address"] = f"{NAME}:5432"
    server["authentication"] = {"superuser": login, "replication": login}
    server["parameters"].update(user_parameters())
    shared = {name: value for name, value in server["parameters"].items() if name in SHARED}
    config["bootstrap"]["dcs"]["postgresql"]["parameters"] = shared
    await_etcd()
    share(shared)
    path = Path(os.environ["PATRONICTL_CONFIG_FILE"])
    path.touch(0o600)
    path.write_text(yaml.safe_dump(config))
    return str(path)
