#!/usr/bin/env bash
# measure.sh HOST_DIR: prints what this host of the lab uses, as lines of "NAME VALUE".
set -uo pipefail
data=$1/data

# use NAME PID...: the memory and descriptors of these processes together.
use() {
  local pid kib=0 descriptors=0 open
  for pid in "${@:2}"; do
    kib=$((kib + $(awk '/^(RssAnon|VmSwap)/ { sum += $2 } END { print sum + 0 }' "/proc/$pid/status")))
    open=("/proc/$pid/fd"/*)
    descriptors=$((descriptors + ${#open[@]}))
  done
  printf '%s-memory %s\n%s-descriptors %s\n' "$1" $((kib / 1024)) "$1" "$descriptors"
}

# Prints one line for each object that Shoal may have put into the current network namespace.
network_objects() {
  ip -oneline link
  ip -oneline address show permanent
  ip route show table all | grep -v ' via .* dev up0 '
  ip neighbour show nud permanent
  bridge fdb show | grep ' dst '
  nft list ruleset | tr , '\n'
}
export -f network_objects

disk() { printf '%s %s\n' "$1" "$(du -skcx "${@:2}" 2>/dev/null | tail -n 1 | cut -f 1)"; }

shoald=$(pgrep --oldest --full "^\S*node .* --data-root $data") || exit
use shoald "$shoald"
# testdata/heap-probe.mjs answers.
heap=/run/shoald-heap
rm -f "$heap"
kill -USR2 "$shoald"
timeout 60 sh -c "until [ -e $heap ]; do sleep 0.05; done" || exit
echo "shoald-heap $(($(<"$heap") / 1024))"
# shellcheck disable=SC2046 # one argument for each process
use containerd $(pgrep --exact --ns "$shoald" --nslist pid containerd)
# shellcheck disable=SC2046
use haproxy $(pgrep --exact --ns "$shoald" --nslist pid haproxy)
# For each check of the proxy, keepalived forks a process that has its name for a moment.
mapfile -t keepalived < <(pgrep --exact --older 2 keepalived)
use keepalived "${keepalived[@]}"
echo "keepalived-processes ${#keepalived[@]}"
echo "keepalived-files $(find /run/shoal/floating 2>/dev/null | wc -l)"
# Git runs in its own namespaces, which the other counts do not reach. Each has one tmpfs.
checkouts=$(grep -hs ' - tmpfs shoal-git ' /proc/[0-9]*/mountinfo | grep ' /dev/shm ' | cut -d ' ' -f 3)
echo "git-processes $(grep -c . <<<"$checkouts")"
echo "git-checkouts $(sort -u <<<"$checkouts" | grep -c .)"
echo "git-sockets $(find /run/shoal/git -mindepth 1 2>/dev/null | wc -l)"
echo "processes $(pgrep --count --ns "$shoald" --nslist pid)"
# A host that boots again inherits /run/netns if the machine has mounted it meanwhile.
# The directory of secrets stays mounted until the next boot, so only further mounts of it count.
points=$(cut -d ' ' -f 5 /proc/self/mountinfo | awk '$0 != "/run/shoal/secrets" || seen++')
echo "mounts $(grep -vx /run/netns <<<"$points" | grep -cE "^(/run|$data)/")"
echo "namespaces $(ip netns list | wc -l)"
echo "network-objects $({ network_objects && ip -all netns exec bash -c network_objects; } | wc -l)"
# New hosts differ in these: a host's own block of addresses can equal a prefix that covers all blocks.
echo "block-routes $(ip route show table all | grep -c ' via .* dev up0 ')"
cgroup=$(tr '\0' '\n' <"/proc/$shoald/cmdline" | sed -n '/^--cgroup-parent$/{n;p}')
echo "cgroups $(find /sys/fs/cgroup{,/*}"$cgroup" -mindepth 1 -type d 2>/dev/null | wc -l)"
disk run-disk /run
disk raft-disk "$data/swarm"
disk logs-disk "$data"/{container,access}-logs
disk state-disk "$data" --exclude="$data"/{swarm,container-logs,access-logs,volumes,containerd/root}
[[ ${2:-} != --all ]] || disk data-disk "$data"/{volumes,containerd/root}
