# shellcheck shell=bash
# One cgroup per host, LAB_CGROUP/HOST, in every hierarchy of the machine (cgroup v1, v2 or both).
# All hosts have the same CPU weight, as if each were a separate machine. Within a host, the
# daemon's cgroup `system` weighs as much as `shoal`, which has all containers, as under systemd.

V1_SHARES_DEFAULT=1024
V1_SHARES_MAX=262144
V2_WEIGHT_DEFAULT=100
V2_WEIGHT_MAX=10000
# A killed process leaves its cgroup only when it is reaped, which takes longer on a busy machine.
CGROUP_EMPTY_SECONDS=20

# Prints each hierarchy as "PATH cgroup cpu,cpuacct" or "PATH cgroup2".
cgroup_hierarchies() {
  awk '{ for (i = 7; i <= NF; i++) if ($i == "-") break
         if ($(i + 1) ~ /^cgroup2?$/ && $5 ~ /^\/sys\/fs\/cgroup/)
           print $5, $(i + 1), $(i + 3) }' /proc/self/mountinfo
}

# Prints the hierarchies that the lab's processes join: with v1 those for CPU and process limits,
# with v2 the only one. With v1 they stay in the caller's memory cgroup, so its memory limit still
# applies.
cgroup_joined() {
  local path kind options
  while read -r path kind options; do
    [[ $kind == cgroup2 && $path == /sys/fs/cgroup ]] && printf '%s\n' "$path"
    [[ $kind == cgroup && ,$options, =~ ,(cpu|cpuacct|pids), ]] && printf '%s\n' "$path"
  done < <(cgroup_hierarchies)
}

# In v2, each ancestor has to enable a controller for its children. Enable them one by one, because
# a single unsupported controller would reject the whole write.
cgroup_delegate() {
  local controller
  [[ -e $1/cgroup.subtree_control ]] || return 0
  for controller in $(<"$1/cgroup.controllers"); do
    { printf '+%s' "$controller" >"$1/cgroup.subtree_control"; } 2>/dev/null ||
      note "cgroup $1 does not hand down $controller: limits on it will not work in the lab"
  done
}

# cgroup_weigh FOLDER FACTOR: sets the CPU weight to FACTOR times the default.
cgroup_weigh() {
  local shares=$(($2 * V1_SHARES_DEFAULT)) weight=$(($2 * V2_WEIGHT_DEFAULT))
  if [[ -e $1/cpu.shares ]]; then
    printf '%s' $((shares < V1_SHARES_MAX ? shares : V1_SHARES_MAX)) >"$1/cpu.shares"
  elif [[ -e $1/cpu.weight ]]; then
    printf '%s' $((weight < V2_WEIGHT_MAX ? weight : V2_WEIGHT_MAX)) >"$1/cpu.weight"
  fi
}

# cgroup_create_lab HOSTS: creates the lab's cgroup with the weight of that many machines.
cgroup_create_lab() {
  local root
  [[ -n $(cgroup_joined) ]] ||
    die 'no cgroup hierarchy is mounted below /sys/fs/cgroup: the lab keeps track of processes there'
  while read -r root; do
    mkdir -p "$root$LAB_CGROUP"
    cgroup_delegate "$root"
    cgroup_delegate "$root$LAB_CGROUP"
    cgroup_weigh "$root$LAB_CGROUP" "$1"
  done < <(cgroup_joined)
}

# Processes go into the leaf `system`, because v2 allows none in a cgroup whose children have
# controllers.
cgroup_create_host() {
  local root
  while read -r root; do
    mkdir -p "$root$LAB_CGROUP/$1/system"
    cgroup_delegate "$root$LAB_CGROUP/$1"
  done < <(cgroup_joined)
}

# Moves the calling shell, and thereby everything that it starts, into the host's cgroup `system`.
cgroup_join_host() {
  local root
  while read -r root; do
    printf '%s' "$BASHPID" >"$root$LAB_CGROUP/$1/system/cgroup.procs"
  done < <(cgroup_joined)
}

# cgroup_processes PATH: prints the PIDs in a cgroup of the lab and everything below it.
cgroup_processes() {
  local root
  while read -r root; do
    [[ -d $root$1 ]] && find "$root$1" -name cgroup.procs -exec cat {} + 2>/dev/null
  done < <(cgroup_joined) | sort -un
}

# Kills every process in the cgroup; only processes of the lab are there. Returns 1 to be called
# again, because a process may have forked in the meantime.
cgroup_kill_all() {
  local pids
  mapfile -t pids < <(cgroup_processes "$1")
  ((${#pids[@]} == 0)) && return
  kill -KILL "${pids[@]}" 2>/dev/null
  return 1
}

# cgroup_signal_all PATH SIGNAL: signals every process in the cgroup. The second round gets those
# that were forked during the first.
cgroup_signal_all() {
  local pids
  for _ in 1 2; do
    mapfile -t pids < <(cgroup_processes "$1")
    kill -s "$2" "${pids[@]}" 2>/dev/null || true
  done
}

cgroup_try_remove() {
  local path left=0
  while read -r path _; do
    [[ -d $path$1 ]] || continue
    find "$path$1" -depth -type d -exec rmdir {} + 2>/dev/null || left=1
  done < <(cgroup_hierarchies)
  return "$left"
}

# cgroup_remove PATH: kills every process in the cgroup and removes it from all hierarchies.
cgroup_remove() {
  wait_until "$CGROUP_EMPTY_SECONDS" cgroup_kill_all "$1" ||
    die "cgroup $1 still has processes $CGROUP_EMPTY_SECONDS s after SIGKILL:" \
      "$(cgroup_processes "$1" | tr '\n' ' ')"
  wait_until "$CGROUP_EMPTY_SECONDS" cgroup_try_remove "$1" ||
    die "cgroup $1 cannot be removed: somebody else may have put a process into it"
}
