#!/usr/bin/env bash
# Makes the archives of this directory with two throw-away Engines. See README.md.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
lab=$here/../../../../infra/lab/lab
image=${1:?usage: make.sh BUSYBOX_ARCHIVE}
export SHOAL_LAB=${SHOAL_LAB:-/tmp/shoal-lab-testdata}
work=$(mktemp -d)
trap '"$lab" down; rm -rf -- "$work"' EXIT

m1() { docker -H "unix://$SHOAL_LAB/m1/engine.sock" "$@"; }
w1() { docker -H "unix://$SHOAL_LAB/w1/engine.sock" "$@"; }
api() { curl -fsS --unix-socket "$SHOAL_LAB/$1/engine.sock" "http://docker$2"; }
create() { m1 service create --quiet --no-resolve-image "$@"; }

# await COMMAND...: repeats the command until it succeeds, for up to two minutes.
await() {
  for _ in {1..120}; do
    "$@" && return
    sleep 1
  done
  return 1
}

# save NAME HOST [PATH...]: the folder of the host, and the answers of its API to these paths.
save() {
  local name=$1 host=$2 path separator='{'
  shift 2
  mkdir -p "$work/$name"
  cp -a --sparse=always "$SHOAL_LAB/$host/docker/swarm" "$work/$name/"
  rm -rf -- "$work/$name/swarm/worker"
  for path in /version /info "$@"; do
    printf '%s"%s":%s' "$separator" "$path" "$(api "$host" "$path")"
    separator=,
  done >"$work/$name/api.json"
  echo '}' >>"$work/$name/api.json"
  sed -i "s|$SHOAL_LAB/$host/docker|/var/lib/docker|g" "$work/$name/api.json"
  tar -C "$work/$name" --sparse --sort=name -czf "$here/$name.tar.gz" swarm api.json
}

save_manager() {
  save "$1" m1 /swarm /swarm/unlockkey /nodes /services /tasks /networks /secrets /configs
}
has_two_managers() { [[ $(m1 info --format '{{.Swarm.Managers}}') == 2 ]]; }
has_snapshot() { compgen -G "$SHOAL_LAB/m1/docker/swarm/raft/snap-v3-encrypted/*.snap" >/dev/null; }

SHOALD='' "$lab" up --docker --managers 1 --workers 1
name=$(m1 load --quiet --input "$image" | sed -n '1s/^Loaded image: //p')
w1 load --quiet --input "$image"
m1 swarm init
w1 swarm join --token "$(m1 swarm join-token --quiet worker)" "$(m1 info --format '{{.Swarm.NodeAddr}}'):2377"

m1 node update --label-add disk=ssd w1
m1 network create --driver overlay --attachable --subnet 10.50.0.0/24 back
printf '\000\377binary\n' | m1 secret create password -
printf 'listen 80\n' | m1 config create site -
create --name db --network back --endpoint-mode dnsrr --constraint node.labels.disk==ssd \
  --mount source=db_data,target=/data --secret password --stop-grace-period 1s "$name" sleep 1d
create --name web --mode global --network back --endpoint-mode dnsrr --config site \
  --publish mode=host,published=8081,target=80 --stop-grace-period 1s "$name" sleep 1d
create --name migrate --mode replicated-job "$name" true
create --name front --detach --replicas 0 --publish 8080:80 "$name" sleep 1d
create --name old --detach --replicas 0 "$name" sleep 1d
sleep 5
save_manager plain
save worker w1

# With two managers, the commit index on disk stays behind the last entry.
m1 node promote w1
await has_two_managers
sleep 10
m1 service rm old
save_manager lagging

# Autolock replaces the key of the log and takes a snapshot. Older entries stay in the file.
m1 swarm update --autolock >/dev/null
await has_snapshot
sleep 5
printf 'after the snapshot' | m1 secret create late -
m1 service rm front
sleep 3
save_manager locked
