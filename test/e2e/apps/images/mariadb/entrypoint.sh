#!/bin/bash
# Gives up root, sets up an empty data directory with one database and its user, and then becomes
# the server.
set -euo pipefail
[[ $1 == mariadbd ]] || exec "$@"
if ((EUID == 0)); then
  export MARIADB_PASSWORD=${MARIADB_PASSWORD:-$(<"$MARIADB_PASSWORD_FILE")}
  chown -R mysql: /var/lib/mysql
  exec gosu mysql "$0" "$@"
fi
if [[ ! -d /var/lib/mysql/mysql ]]; then
  mariadb-install-db --datadir=/var/lib/mysql --skip-test-db --wsrep-on=OFF
  "$@" --bootstrap --wsrep-on=OFF <<SQL
flush privileges;
create database $MARIADB_DATABASE;
grant all on $MARIADB_DATABASE.* to $MARIADB_USER identified by '$MARIADB_PASSWORD';
SQL
fi
exec "$@"
