/** The programs that Shoal runs on a node. Only these can be started. */

export interface ProgramRow {
  /** In Debian and Ubuntu. */
  readonly package: string;
  /**
   * - `base`: every system has it.
   * - `required`: Shoal's package depends on it, and `shoal doctor` reports a problem without it.
   * - `recommended`: Shoal's package brings it, and a node runs containers without it.
   * - `optional`: the operator installs it, or the node does without.
   */
  readonly need: 'base' | 'required' | 'recommended' | 'optional';
  /** Completes "a node needs it to …". */
  readonly use: string;
}

const row =
  (need: ProgramRow['need']) =>
  (name: string, use: string): ProgramRow => ({ package: name, need, use });
const base = row('base');
const required = row('required');
const recommended = row('recommended');
const optional = row('optional');

const iptables = optional('iptables', "read other firewalls, and change Docker's in a takeover");

export const programs = {
  containerd: required('containerd', 'run containers'),
  'containerd-shim-runc-v2': required('containerd', 'run containers'),
  runc: required('runc', 'run containers'),
  ip: required('iproute2', "remove Docker's interfaces"),
  nft: required('nftables', 'set up networks'),
  nsenter: required('util-linux', 'run programs in other namespaces'),
  mount: required('mount', 'mount secrets, volumes and images'),
  umount: required('mount', 'unmount secrets, volumes and images'),
  ps: required('procps', 'list the processes of a container'),

  age: recommended('age', 'decrypt files that end in .age'),
  apparmor_parser: recommended('apparmor', 'confine containers with AppArmor'),
  git: recommended('git', 'build or deploy from a repository'),
  buildah: recommended('buildah', 'build images'),
  netavark: recommended('netavark', 'run buildah 1.35 or newer'),
  // Also stands for the other runtimes, which the node's settings name.
  crun: recommended('crun', 'start containers faster, and run WebAssembly'),
  haproxy: recommended('haproxy', 'serve routes'),
  igzip: recommended('isal', 'unpack images faster'),
  keepalived: recommended('keepalived', 'hold a floating address on a LAN'),
  restic: recommended('restic', 'back up or restore volumes'),
  rsync: recommended('rsync', 'move volumes, or copy them for a backup'),
  wg: recommended('wireguard-tools', 'encrypt traffic between nodes'),

  ctr: optional('containerd', 'thaw containers if the daemon fails'),
  bzip2: optional('bzip2', 'unpack archives'),
  xz: optional('xz-utils', 'unpack archives'),
  // Also stands for the other credential helpers, which the node's settings name.
  'docker-credential-ecr-login': optional('amazon-ecr-credential-helper', 'log in to Amazon ECR'),
  'dpkg-statoverride': optional('dpkg', "protect volumes from a purge of Docker's package"),
  journalctl: optional('systemd', "read the daemon's log for a bug report"),
  // Debian 13 and older have it in util-linux.
  pivot_root: optional('util-linux-extra', "enter the builds' sandbox without Perl"),
  snap: optional('snapd', "stop Docker's snap"),
  // Debian has no such package.
  sops: optional('sops', 'decrypt the files of sops'),
  ssh: optional('openssh-client', 'reach repositories and backup targets over ssh'),
  systemctl: optional('systemd', 'notice a shutdown, and stop Docker'),
  timedatectl: optional('systemd', 'check the clock'),
  'wireguard-go': optional('wireguard-go', 'encrypt networks where the kernel cannot'),
  iptables,
  'iptables-restore': iptables,
  'iptables-nft': iptables,
  'iptables-nft-restore': iptables,
  'iptables-legacy': iptables,
  'iptables-legacy-restore': iptables,
  ip6tables: iptables,
  'ip6tables-restore': iptables,
  'ip6tables-nft': iptables,
  'ip6tables-nft-restore': iptables,
  'ip6tables-legacy': iptables,
  'ip6tables-legacy-restore': iptables,

  // The command line runs these on a node through ssh.
  'apt-cache': optional('apt', 'find upgrades of Shoal'),
  'apt-get': optional('apt', "install Shoal's Debian package"),
  dpkg: optional('dpkg', 'report its architecture before an upgrade'),
  'dpkg-deb': optional('dpkg', "inspect Shoal's Debian package"),
  'dpkg-query': optional('dpkg', 'report the installed version of Shoal'),
  id: base('coreutils', 'tell whether a login needs sudo'),
  npm: optional('npm', "install Shoal's npm package"),
  shoal: base('shoal', 'join or unlock a swarm'),
  'shoal-setup': optional('shoal', "set up Shoal's npm package"),
  sudo: optional('sudo', 'let a user other than root install Shoal'),

  awk: base('mawk', 'find files with holes'),
  bash: base('bash', 'supervise restic'),
  cat: base('coreutils', 'pass on layers and copies of volumes'),
  chmod: base('coreutils', "disable Docker's purge script"),
  chown: base('coreutils', 'set the owners of volumes and checkouts'),
  chroot: base('coreutils', 'confine copies of volumes'),
  chrt: base('util-linux', "keep other programs from inheriting the daemon's priority"),
  comm: base('coreutils', 'find the changed files of a volume'),
  cp: base('coreutils', 'fill volumes from images'),
  cut: base('coreutils', 'find the changed files of a volume'),
  du: base('coreutils', 'measure volumes'),
  env: base('coreutils', 'set variables for mount'),
  fallocate: base('util-linux', 'restore sparse files'),
  find: base('findutils', 'search deep directory trees'),
  head: base('coreutils', 'thaw containers if the daemon fails'),
  hostname: base('hostname', "mark restic's locks"),
  ionice: base('util-linux', 'copy volumes at a low priority'),
  ln: base('coreutils', 'prepare the steps of builds'),
  mkdir: base('coreutils', 'make mount points'),
  mknod: base('coreutils', 'copy devices and pipes into containers'),
  mktemp: base('coreutils', 'make temporary directories'),
  mountpoint: base('util-linux', 'find mounts that a crash has left'),
  mv: base('coreutils', 'put files in place'),
  nice: base('coreutils', 'copy volumes at a low priority'),
  node: base('nodejs', "run Shoal's own programs"),
  perl: base('perl-base', "enter the builds' sandbox without pivot_root"),
  prlimit: base('util-linux', 'limit the memory of git'),
  readlink: base('coreutils', "find containerd's shim"),
  realpath: base('coreutils', 'resolve the paths of plugins'),
  rm: base('coreutils', 'remove deep directory trees'),
  rmdir: base('coreutils', 'remove mount points'),
  setpriv: base('util-linux', 'end programs with the daemon'),
  sh: base('dash', 'run scripts'),
  sleep: base('coreutils', 'wait in scripts'),
  sort: base('coreutils', 'find the changed files of a volume'),
  stat: base('coreutils', 'probe the mounts of plugins'),
  sync: base('coreutils', 'sync file systems'),
  tar: base('tar', 'pack and unpack files'),
  timeout: base('coreutils', 'thaw containers if the daemon fails'),
  touch: base('coreutils', 'set the times of copied files'),
  tr: base('coreutils', 'find the changed files of a volume'),
  unshare: base('util-linux', 'run programs in namespaces of their own'),
  xargs: base('findutils', 'pass file names that are not UTF-8'),
} as const satisfies Record<string, ProgramRow>;

export type ProgramName = keyof typeof programs;

/** The name of a program, which is looked up in the PATH, or a result of `programAt`. */
export type Executable = ProgramName | (string & { readonly isPathOfProgram: true });

export type Command = readonly [Executable, ...string[]];

/** A program of the table at a path that was found or configured. */
export function programAt(_name: ProgramName, path: string): Executable {
  return path as Executable;
}

export const requiredPrograms: readonly ProgramName[] = (
  Object.keys(programs) as ProgramName[]
).filter((name) => programs[name].need === 'required');

export function isProgramName(name: string): name is ProgramName {
  return Object.hasOwn(programs, name);
}
