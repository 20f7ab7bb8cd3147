#!/bin/sh
# kill-when-frozen.sh PID VICTIM: kills the victim as soon as the cgroup of the process is frozen.
v1=$(sed -n 's/^[0-9]*:freezer://p' "/proc/$1/cgroup")
v2=$(sed -n 's/^0:://p' "/proc/$1/cgroup")
file=/sys/fs/cgroup$v2/cgroup.freeze
[ -z "$v1" ] || file=/sys/fs/cgroup/freezer$v1/freezer.state
while read -r state <"$file"; do
  case $state in
    1 | FROZEN) exec kill -KILL "$2" ;;
  esac
  sleep 0.002
done
