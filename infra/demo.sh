#!/usr/bin/env bash
# Demonstrates Shoal on this machine: starts five hosts, forms a swarm, scales and updates a
# service, kills the leader and a worker, serves the service by HTTPS, tries a bad release, and cuts
# the power of the host that holds the site's address. Leaves the cluster running. Can be run again
# at any time.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
INFRA_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$INFRA_DIR/..")
# shellcheck source=lab/common.sh
source "$INFRA_DIR/lab/common.sh"
# shellcheck source=packages.sh
source "$INFRA_DIR/packages.sh"
# shellcheck source=node.sh
source "$INFRA_DIR/node.sh"
# shellcheck source=build.sh
source "$INFRA_DIR/build.sh"

LAB=$INFRA_DIR/lab/lab
LAB_STATE=${SHOAL_LAB:-/tmp/shoal-lab}
HOSTS=(m1 m2 m3 w1 w2)
# A rolling update of ten tasks takes seconds, so something is stuck if it takes longer than this.
WAIT_SECONDS=60
NAME=web.localhost
ADDRESS=10.77.0.250
ROOT_CERTIFICATE=$LAB_STATE/route-ca.pem

title() { printf '\n\033[1m== %s\033[0m\n' "$*"; }

# shoal HOST ARGS...: prints the command, then runs it against that host's socket.
shoal() {
  local host=$1
  shift
  printf '\033[2m[%s]\033[0m shoal %s\n' "$host" "$*"
  quietly "$host" "$@"
}

quietly() {
  local host=$1
  shift
  node "$ROOT/dist/services/cli/main.js" -H "unix://$LAB_STATE/$host/docker.sock" "$@"
}

# running HOST SERVICE: prints the number of running tasks.
running() {
  quietly "$1" service ps --filter desired-state=running --format '{{.CurrentState}}' "$2" |
    grep -c '^Running' || true
}

# has_running HOST SERVICE COUNT
has_running() { (($(running "$1" "$2" 2>/dev/null) >= $3)); }

await_running() {
  wait_until "$WAIT_SECONDS" has_running "$@" ||
    die "after $WAIT_SECONDS s only $(running "$1" "$2") of $3 tasks of $2 run:" \
      "$(quietly "$1" service ps --no-trunc "$2")"
}

leader_is_known() { [[ -n $(leader "$1") ]]; }

# leader HOST: prints the name of the host that leads the swarm, as HOST sees it.
leader() {
  quietly "$1" node ls --format '{{.Hostname}} {{.ManagerStatus}}' 2>/dev/null |
    awk '$2 == "Leader" { print $1 }'
}

all_ready() {
  (($(quietly "$1" node ls --format '{{.Status}}' 2>/dev/null | grep -c '^Ready') == ${#HOSTS[@]}))
}

prepare() {
  title '1. Preparing this machine'
  ensure_packages
  ensure_node
  build_if_stale
  step 'building the demo images whoami:1 to whoami:3 from busybox'
  IMAGES=$(mktemp -d)
  trap 'rm -rf -- "$IMAGES"' EXIT
  "$INFRA_DIR/images/whoami.sh" "$IMAGES"
}

bring_up() {
  title '2. Five hosts on one machine, each with a daemon; m1 makes a swarm, the others join'
  "$LAB" up --managers 3 --workers 2
  title '3. The images, loaded on every host (no registry needed)'
  local host pids=() pid
  for host in "${HOSTS[@]}"; do
    (for version in 1 2 3; do
      quietly "$host" image load --quiet --input "$IMAGES/whoami-$version.tar" >/dev/null
    done) &
    pids+=("$!")
  done
  for pid in "${pids[@]}"; do wait "$pid"; done
  shoal m1 image ls
}

run_service() {
  title '4. A service with four replicas'
  shoal m1 service create --name web --replicas 4 --update-parallelism 2 --update-delay 0s \
    --update-monitor 1s --restart-delay 1s --detach whoami:1
  await_running m1 web 4
  shoal m1 service ps web
  title '5. Scaling to ten replicas'
  shoal m1 service scale --detach web=10
  await_running m1 web 10
  shoal m1 service ls
  title '6. A rolling update, two tasks at a time'
  shoal m1 service update --image whoami:2 web
  shoal m1 service ls
}

lose_leader() {
  local old survivor
  old=$(leader m1)
  survivor=m1
  [[ $old != m1 ]] || survivor=m2
  title "7. kill -9 of the leader ($old)"
  "$LAB" kill "$old"
  shoal "$survivor" service create --name second --replicas 2 --detach whoami:2
  await_running "$survivor" second 2
  shoal "$survivor" node ls
  printf 'The containers of %s keep running; the restarted daemon finds them:\n' "$old"
  "$LAB" start "$old"
  wait_until "$WAIT_SECONDS" all_ready "$survivor" || die "$old did not come back"
}

lose_worker() {
  title '8. A power cut of worker w2'
  "$LAB" power-off w2
  wait_until "$WAIT_SECONDS" worker_is_down || die 'the loss of w2 was not noticed'
  await_running m1 web 10
  shoal m1 service ps --filter desired-state=running web
  printf 'w2 comes back without containers:\n'
  "$LAB" power-on w2
  wait_until "$WAIT_SECONDS" all_ready m1 || die 'w2 did not come back'
}

worker_is_down() {
  quietly m1 node ls --format '{{.Hostname}} {{.Status}}' 2>/dev/null | grep -q '^w2 Down'
}

# fetch [CURL_ARGS...]: asks the route on w1, trusting only the swarm's own authority.
fetch() {
  "$LAB" exec w1 -- curl --silent --fail --noproxy '*' --cacert "$ROOT_CERTIFICATE" "$@"
}

route_answers() { fetch --output /dev/null "https://$NAME"; }

serve_https() {
  title '9. From a name to HTTPS in one flag'
  shoal m1 service update --route-add "$NAME" web
  quietly m1 route ca >"$ROOT_CERTIFICATE"
  wait_until "$WAIT_SECONDS" route_answers || die "https://$NAME does not answer"
  shoal m1 route ls
  printf '\033[2m[w1]\033[0m curl https://%s\n' "$NAME"
  fetch "https://$NAME"
}

release_badly() {
  title '10. A bad release gets 10% of the requests, and aborts itself'
  local visitors is_aborted=0
  # The visitors stop when the file is removed, also if the demo fails.
  : >"$IMAGES/visiting"
  while [[ -e $IMAGES/visiting ]]; do fetch "https://$NAME/?[1-50]" >/dev/null || true; done &
  visitors=$!
  shoal m1 service update --image whoami:3 --release 10%:1m,50%:1m web || is_aborted=1
  rm "$IMAGES/visiting"
  wait "$visitors"
  ((is_aborted)) || die 'the bad release was not aborted'
  shoal m1 service history web
}

# holder HOST: prints the host that holds the floating address, as HOST sees it.
holder() {
  { quietly "$1" status 2>/dev/null || true; } | sed -n 's/^Address .* is on \([mw][0-9]\);.*/\1/p'
}

# has_holder HOST [FORMER_HOLDER]
has_holder() {
  local host
  host=$(holder "$1")
  [[ -n $host && $host != "${2:-}" ]]
}

# A client outside the swarm. Until the file "visiting" is removed, it prints the time of each answer
# in milliseconds.
visit_address() {
  # shellcheck disable=SC2016 # expanded in the switch
  "$LAB" exec switch -- bash -c 'while [[ -e $0 ]]; do { "$@" && date +%s%3N; } & sleep 0.1; done; wait' \
    "$IMAGES/visiting" curl --silent --fail --noproxy '*' --max-time 2 --output /dev/null \
    --cacert "$ROOT_CERTIFICATE" --connect-to "::$ADDRESS:" "https://$NAME"
}

has_answer_after() { (($(tail -n 1 "$IMAGES/answers") + 0 > $1)); }

await_answer() {
  wait_until "$WAIT_SECONDS" has_answer_after "$(date +%s%3N)" || die "$ADDRESS does not answer"
}

lose_holder() {
  title '11. One address for the site, and a power cut of the host that holds it'
  local old visitor survivor=m1
  shoal m1 swarm update --edge-address "$ADDRESS"
  : >"$IMAGES/visiting"
  : >"$IMAGES/answers"
  visit_address >>"$IMAGES/answers" &
  visitor=$!
  await_answer
  wait_until "$WAIT_SECONDS" has_holder m1 || die "no host holds $ADDRESS"
  old=$(holder m1)
  [[ $old != m1 ]] || survivor=m2
  printf '%s holds %s, and loses power while a client asks ten times a second:\n' "$old" "$ADDRESS"
  "$LAB" power-off "$old"
  wait_until "$WAIT_SECONDS" has_holder "$survivor" "$old" || die "$ADDRESS has not moved"
  await_answer
  rm "$IMAGES/visiting"
  wait "$visitor"
  sort -n "$IMAGES/answers" | awk -v host="$(holder "$survivor")" '
    NR > 1 && $1 - last > gap { gap = $1 - last }
    { last = $1 }
    END { printf "\033[1m%s took over. The client had no answer for %.1f s.\033[0m\n", host, gap / 1000 }'
  "$LAB" power-on "$old"
  wait_until "$WAIT_SECONDS" all_ready m1 || die "$old did not come back"
  await_running m1 web 10
}

explain() {
  title 'Done: the cluster is up'
  shoal m1 node ls
  shoal m1 service ls
  cat <<EOF

The service answers at https://$NAME on every host:
  sudo $LAB exec w1 -- curl --cacert $ROOT_CERTIFICATE https://$NAME
Play with it, also with the docker client in place of shoal:
  alias shoal='sudo $(command -v node) -- $ROOT/dist/services/cli/main.js'
  shoal -H unix://$LAB_STATE/m1/docker.sock service scale web=20
  shoal -H unix://$LAB_STATE/m2/docker.sock service ps web
  sudo $LAB exec w1 -- sh                     a shell on a host
  sudo $LAB kill m1; sudo $LAB start m1       lose a daemon, get it back
  sudo $LAB partition m3; sudo $LAB heal      cut a host off the network, undo it
Take it down:
  sudo $LAB down
EOF
}

main() {
  [[ $EUID -eq 0 ]] || die "namespaces and containers need root: sudo $0"
  local began=$SECONDS
  prepare
  bring_up
  wait_until "$WAIT_SECONDS" leader_is_known m1 || die 'the swarm has no leader'
  run_service
  lose_leader
  lose_worker
  serve_https
  release_badly
  lose_holder
  explain
  printf '\nThe demo took %d s.\n' $((SECONDS - began))
}

main "$@"
