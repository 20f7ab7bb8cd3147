# shellcheck shell=sh
# Runs in a busybox container, and prints what its main process sees: "KIND NAME: VALUE" on each line.

# Some kernels add tunnels to each namespace, which stay down. M-DOWN depends on the node's numbering.
ip -o link | awk '/,UP/ { sub(/[@:].*/, "", $2); sub(/,M-DOWN/, ""); all = all " " $2
  print "interface " $2 ": " $3 " mtu " $5 } END { print "interface order:" all }'
ip -o address | awk '{ print "address " $2 " " $3 ": " $4 ($5 == "brd" ? " with broadcast" : "") }'
ip -4 route | sed 's/^/route inet: /'
ip -6 route | sed 's/^/route inet6: /'

# The other options of a file system name directories of the node.
awk '{ print "mount " $5 ": " $(NF - 2) " " $6 ($(NF - 2) ~ /tmpfs|devpts/ ? " " $NF : "") }' /proc/1/mountinfo
find / -xdev ! -path '/bin/*' -exec stat -c 'file %n: %A %u:%g %N' {} +
stat -c 'file %n: %F' /proc/interrupts 2>/dev/null
find /dev -mindepth 1 -exec stat -c 'device %n: %A %u:%g %t,%T %N' {} +
for file in /etc/hostname /etc/hosts /etc/resolv.conf; do
  sed "/^#/d; /^$/d; s|^|content $file: |" $file
done

tr '\0' '\n' </proc/1/environ | sed 's/^/variable /; s/=/: /'
grep -E '^(Umask|[UG]id|Groups|Sig(Blk|Ign)|Cap...|NoNewPrivs|Seccomp):' /proc/1/status | sed 's/^/process /'
echo "process oom_score_adj: $(cat /proc/1/oom_score_adj)"
echo "process directory: $(readlink /proc/1/cwd)"
for fd in /proc/1/fd/*; do stat -L -c "descriptor ${fd##*/}: %F" "$fd"; done
sed -n 's/^Max /limit /; s/   */: /p' /proc/1/limits

# Only the sysctls that a namespace has for itself.
cd /proc/sys || exit
grep -rs '' net fs/mqueue kernel/shm* kernel/msg* kernel/sem kernel/domainname | sed 's/^/sysctl /; s/:/: /'
