#!/usr/bin/env bash
# start.sh redis|sentinel: starts a member in the role that the Sentinels have agreed on.
set -eu
trap 'exit 0' TERM

# named_by COUNT: prints the primary that at least COUNT Sentinels name. Fails if there is none.
named_by() {
  for slot in 1 2 3; do
    timeout 2 redis-cli -h "sentinel-$slot" sentinel get-master-addr-by-name main 2>/dev/null || true
  done | grep '^redis-' | sort | uniq -c | grep "^ *[$1-3] " | grep -m 1 -o 'redis-.*'
}

may_start_under() {
  if [[ $1 != "$HOSTNAME" ]]; then
    # After a restart, a replica cannot show how new its data is, so it must not be elected yet.
    timeout 2 redis-cli -h "$1" role 2>/dev/null | grep -qx master
  elif [[ -e appendonlydir ]]; then
    # The Sentinels may be replacing this member right now.
    sleep 15
    [[ $(named_by 2) == "$HOSTNAME" ]]
  fi
}

# Redis has no configuration file, so it cannot remember an outdated role.
start_redis() {
  local primary role=()
  echo 'Waiting for two Sentinels and the primary that they name'
  until primary=$(named_by 2) && may_start_under "$primary"; do sleep 1; done
  [[ $primary == "$HOSTNAME" ]] || role=(--replicaof "$primary" 6379)
  exec redis-server "${role[@]}" --replica-announce-ip "$HOSTNAME" --protected-mode no \
    --appendonly yes --appendfsync always --repl-diskless-sync-delay 0 \
    --min-replicas-to-write 1 --min-replicas-max-lag 5
}

write_sentinel_file() {
  local primary
  if [[ -e sentinel.conf ]]; then
    echo 'sentinel.conf is damaged. Waiting for another Sentinel'
    until primary=$(named_by 1); do sleep 1; done
  else
    primary=$(named_by 1) || primary=redis-1
  fi
  cat >sentinel.new <<END
port 6379
sentinel myid $(printf %040d "${HOSTNAME##*-}")
sentinel resolve-hostnames yes
sentinel announce-hostnames yes
sentinel announce-ip $HOSTNAME
sentinel monitor main $primary 6379 2
sentinel down-after-milliseconds main 5000
sentinel failover-timeout main 15000
END
  sync sentinel.new
  mv sentinel.new sentinel.conf
}

start_sentinel() {
  grep -qs '^sentinel monitor' sentinel.conf || write_sentinel_file
  exec redis-server sentinel.conf --sentinel
}

"start_$1"
