# shellcheck shell=bash disable=SC2034
TAG=balabit/syslog-ng:4.11.0
PACKAGES=(syslog-ng-core bash)
CONFIG='{
  "Entrypoint": ["docker-entrypoint.sh"], "Env": ["PATH='$PATH_IN_IMAGE'"],
  "ExposedPorts": {"514/udp": {}, "601/tcp": {}}
}'

finish() { mkdir -p var/lib/syslog-ng; }
