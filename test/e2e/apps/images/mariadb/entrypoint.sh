#!/bin/bash
# Gives up root, sets up an empty data directory with one database and its user, and then becomes
# the server. Like the public image, it prints a random password of root, and by default lets root
# log in from every host.
set -euo pipefail
[[ $1 == mariadbd ]] || exec "$@"
if ((EUID == 0)); then
  export MARIADB_PASSWORD=${MARIADB_PASSWORD:-$(<"$MARIADB_PASSWORD_FILE")}
  [[ -z ${MARIADB_ROOT_PASSWORD_FILE:-} ]] || MARIADB_ROOT_PASSWORD=$(<"$MARIADB_ROOT_PASSWORD_FILE")
  export MARIADB_ROOT_PASSWORD
  chown -R mysql: /var/lib/mysql
  exec gosu mysql "$0" "$@"
fi
if [[ ! -d /var/lib/mysql/mysql ]]; then
  if [[ -n ${MARIADB_RANDOM_ROOT_PASSWORD:-} ]]; then
    MARIADB_ROOT_PASSWORD=$(head -c 24 /dev/urandom | base64)
    echo "GENERATED ROOT PASSWORD: $MARIADB_ROOT_PASSWORD"
  fi
  mariadb-install-db --datadir=/var/lib/mysql --skip-test-db --wsrep-on=OFF
  "$@" --bootstrap --wsrep-on=OFF <<SQL
flush privileges;
grant all on *.* to root@'${MARIADB_ROOT_HOST:-%}' identified by '${MARIADB_ROOT_PASSWORD:?}';
create database $MARIADB_DATABASE;
grant all on $MARIADB_DATABASE.* to $MARIADB_USER identified by '$MARIADB_PASSWORD';
SQL
fi
exec "$@"
