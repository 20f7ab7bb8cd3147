/**
 * Gives buildah a root directory of its own, with the node's programs and the directories of one
 * build. buildah runs as root and follows links in files that the build supplies, so it must not see
 * the node's other files.
 */

/** A file or directory of the node that the program sees. */
export interface SharedPath {
  readonly path: string;
  readonly access: 'ro' | 'rw';
  /** Where the program sees it; by default at the same path. */
  readonly target?: string;
}

/** Left out where the node does not have them. */
const systemPaths: readonly SharedPath[] = [
  ...['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64'],
  ...['ld.so.cache', 'alternatives', 'containers', 'passwd', 'group'].map((name) => `/etc/${name}`),
  // For the security profiles of steps.
  ...['/etc/apparmor', '/etc/apparmor.d', '/etc/selinux'],
  // For `ADD URL`.
  ...[
    '/etc/hosts',
    '/etc/resolv.conf',
    '/etc/nsswitch.conf',
    '/etc/ssl/certs',
    '/etc/pki/tls/certs',
    '/etc/pki/ca-trust',
  ],
].map((path) => ({ path, access: 'ro' }));

/** runc needs the cgroups. /proc is that of the program's own PID namespace. */
const kernelPaths: readonly SharedPath[] = [
  ...['/proc', '/sys', '/dev/null', '/dev/zero', '/dev/random', '/dev/urandom'].map(
    (path): SharedPath => ({ path, access: 'rw' }),
  ),
  { path: '/proc/sys', access: 'ro' },
];

/** Takes the mount point, then access, path and target of each shared path, `--` and the command. */
const script = `
set -e
PATH=$PATH:/usr/sbin:/sbin
root=$1
shift
share() {
  [ -e "$2" ] || return 0
  if [ ! -d "$2" ]; then
    [ -d "$root\${3%/*}" ] || mkdir -p "$root\${3%/*}"
    [ -e "$root$3" ] || : >"$root$3"
  fi
  mount -n -o "rbind,$1,X-mount.mkdir" -- "$2" "$root$3"
}
mount -n -t tmpfs -o mode=755 build "$root"
mkdir -p "$root/tmp" "$root/var/tmp" "$root/run" "$root/.node"
while [ "$1" != -- ]; do
  share "$1" "$2" "$3"
  shift 3
done
shift
for file in "$(command -v buildah)" "$(command -v runc)" "$SSL_CERT_FILE"; do
  [ -e "$root$file" ] || share ro "$file" "$file"
done
cd "$root"
pivot_root . .node
umount -n -l /.node
exec "$@"`;

/**
 * Wraps a command, which must start in a mount namespace of its own. `mountPoint` is an empty
 * directory; all sandboxes may use the same.
 */
export function sandboxed(
  command: readonly string[],
  mountPoint: string,
  shared: readonly SharedPath[],
): readonly string[] {
  const mounts = [...systemPaths, ...kernelPaths, ...shared].flatMap(
    ({ path, access, target = path }) => [access, path, target],
  );
  return ['sh', '-c', script, 'sh', mountPoint, ...mounts, '--', ...command];
}
