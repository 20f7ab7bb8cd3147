# shellcheck shell=bash disable=SC2034
TAG=mariadb:11.4
# Galera's state transfer is a script that needs GNU's tools.
PACKAGES=(mariadb-server gosu bash dash coreutils findutils grep sed diffutils libc-bin hostname)
CONFIG='{
  "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["mariadbd"], "Env": ["PATH='$PATH_IN_IMAGE'"],
  "ExposedPorts": {"3306/tcp": {}}, "Volumes": {"/var/lib/mysql": {}}
}'

finish() {
  add_user mysql 999 var/lib/mysql run/mysqld
  ln -s gawk usr/bin/awk
  printf '[mariadbd]\nskip-name-resolve\n!includedir /etc/mysql/conf.d/\n' >etc/mysql/my.cnf
  # Each of these tools has about 5 MB.
  rm usr/bin/{aria_*,myisam*,innochecksum,mariadb-{binlog,check,conv,import,plugin,show,slap}}
}
