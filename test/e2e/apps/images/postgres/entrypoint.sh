#!/bin/bash
# Gives up root, sets up an empty data directory with a server that has no TCP port, and then
# becomes the server.
set -euo pipefail
[[ $1 == postgres ]] || exec "$@"
if [[ ! -s $PGDATA/PG_VERSION ]] && grep -q ' /var/lib/postgresql/data ' /proc/self/mountinfo; then
  echo 'Error: from version 18 on, the volume belongs at /var/lib/postgresql' >&2
  exit 1
fi
if ((EUID == 0)); then
  export POSTGRES_PASSWORD=${POSTGRES_PASSWORD:-$(<"$POSTGRES_PASSWORD_FILE")}
  mkdir -p "$PGDATA"
  chown -R postgres "$PGDATA"
  chmod 700 "$PGDATA"
  exec gosu postgres "$0" "$@"
fi
if [[ ! -s $PGDATA/PG_VERSION ]]; then
  user=${POSTGRES_USER:-postgres}
  initdb --encoding=UTF8 --username="$user" --pwfile=<(echo "$POSTGRES_PASSWORD")
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
  pg_ctl start --options="-c listen_addresses=''"
  [[ $user == postgres ]] || createdb --username="$user" "$user"
  pg_ctl stop
fi
exec "$@"
