/**
 * Renders the AppArmor profile of containers. It has the same name and meaning as Docker's profile,
 * so that Docker and Shoal can share it on a node.
 */

export const appArmorProfileName = 'docker-default';

/**
 * What the processes of a container can be labelled. With Ubuntu's setting
 * `kernel.apparmor_restrict_unprivileged_unconfined`, the kernel stacks the profile on the label of
 * an unconfined runtime.
 */
const ownLabels = [appArmorProfileName, `${appArmorProfileName}//&unconfined`];

export interface AppArmorLibrary {
  /** Whether /etc/apparmor.d has this file. */
  readonly hasAbi3: boolean;
  readonly hasTunables: boolean;
  readonly hasBase: boolean;
  /** The profile that shoald itself runs under. */
  readonly ownProfile: string;
}

/**
 * AppArmor has no rule for "everything except", so the patterns match every name that differs from
 * the allowed ones in one of its letters.
 */
const denials: readonly string[] = [
  '# /proc: open are the folders of processes and /proc/sys/kernel/shm*.',
  'deny @{PROC}/* w,',
  'deny @{PROC}/[^0-9st]*/** w,',
  'deny @{PROC}/{scsi,sysvipc,tty}/** w,',
  'deny @{PROC}/sys/[^k]** w,',
  'deny @{PROC}/sys/kernel/[^s]** w,',
  'deny @{PROC}/sys/kernel/s[^h]** w,',
  'deny @{PROC}/sys/kernel/sh[^m]** w,',
  'deny @{PROC}/{sysrq-trigger,kcore} rwklx,',
  '# /sys: open for writing is /sys/fs/cgroup.',
  'deny /sys/[^f]** wklx,',
  'deny /sys/f[^s]** wklx,',
  'deny /sys/fs/[^c]** wklx,',
  'deny /sys/fs/c[^g]** wklx,',
  'deny /sys/{firmware,devices/virtual/powercap,kernel/security}/** rwklx,',
  'deny mount,',
];

export function renderAppArmorProfile(library: AppArmorLibrary): string {
  const { hasAbi3, hasTunables, hasBase, ownProfile } = library;
  const senders = new Set(['unconfined', 'runc', 'crun', ownProfile]);
  const rules = [
    ...(hasBase ? ['include <abstractions/base>'] : []),
    'file,',
    'capability,',
    'umount,',
    'network,',
    'deny network alg,',
    ...[...senders].map((peer) => `signal (receive) peer=${JSON.stringify(peer)},`),
    ...ownLabels.flatMap((peer) => [
      `signal (send, receive) peer="${peer}",`,
      `ptrace (read, readby, trace, tracedby) peer="${peer}",`,
    ]),
    ...denials,
  ];
  return [
    // In later ABIs, `network` rules do not cover Unix sockets.
    ...(hasAbi3 ? ['abi <abi/3.0>,'] : []),
    hasTunables ? 'include <tunables/global>' : '@{PROC}=/proc/',
    `profile ${appArmorProfileName} flags=(attach_disconnected, mediate_deleted) {`,
    ...rules.map((rule) => `  ${rule}`),
    '}',
    '',
  ].join('\n');
}
