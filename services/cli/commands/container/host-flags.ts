/** The flags of `shoal run` and `update` for limits and access to the node, as `HostConfig`. */
import { type Command, Option } from 'commander';
import { parseBytes, parseCpus, parseInteger, parsePairs } from '#lib/text/units';
import { isCdiName, parseDevice } from '#model/kernel/devices';
import { parseGpus } from '#model/settings/types/gpus';
import { parseUlimit } from '#services/shared/parse/ulimit';
import { collect } from '../../collect.ts';

type Parse = (text: string, flag: string) => unknown;
type HostFields = Readonly<Record<string, unknown>>;

/** A flag with the argument `<list>` may be repeated. Without `parse`, values are sent as given. */
type HostFlag = readonly [usage: string, field: string, help: string, parse?: Parse];

const integerOrUnlimited: Parse = (text, flag) => parseInteger(text, flag, -1);
const bytesOrUnlimited: Parse = (text) => (text === '-1' ? -1 : parseBytes(text));

/** Parses `PATH:VALUE`. The path may have colons, as those in /dev/disk/by-path do. */
function perDisk(key: string, parse: Parse): Parse {
  return (text, flag) => {
    const at = text.lastIndexOf(':');
    if (at < 1) throw new Error(`invalid ${flag} "${text}" (write /dev/sda:100)`);
    return { Path: text.slice(0, at), [key]: parse(text.slice(at + 1), flag) };
  };
}

const byteRate = perDisk('Rate', parseBytes);
const ioRate = perDisk('Rate', parseInteger);
const weight = perDisk('Weight', parseInteger);

const device: Parse = (text) => {
  if (isCdiName(text)) return { PathOnHost: text };
  const { source, target, permissions } = parseDevice(text);
  return { PathOnHost: source, PathInContainer: target, CgroupPermissions: permissions };
};

const gpus: Parse = (text) => {
  const { driver, count, ids, capabilities } = parseGpus(text);
  return { Driver: driver, Count: count, DeviceIDs: ids, Capabilities: [[...capabilities, 'gpu']] };
};

/** The limits that `update` can change. */
export const changeableFlags: readonly HostFlag[] = [
  ['--blkio-weight <int>', 'BlkioWeight', 'Block I/O weight (10 to 1000)', parseInteger],
  ['--cpu-period <int>', 'CpuPeriod', 'Period of --cpu-quota (microseconds)', parseInteger],
  ['--cpu-quota <int>', 'CpuQuota', 'CPU time in each period', integerOrUnlimited],
  [
    '--cpu-rt-period <int>',
    'CpuRealtimePeriod',
    'Period of --cpu-rt-runtime (microseconds)',
    parseInteger,
  ],
  ['--cpu-rt-runtime <int>', 'CpuRealtimeRuntime', 'Real-time budget per period', parseInteger],
  ['-c, --cpu-shares <int>', 'CpuShares', 'Weight when containers compete for CPU', parseInteger],
  ['--cpus <decimal>', 'NanoCpus', 'Most CPUs that the container may use (0.5)', parseCpus],
  ['--cpuset-cpus <string>', 'CpusetCpus', 'Run only on these CPUs (0-3, 0,1)'],
  ['--cpuset-mems <string>', 'CpusetMems', 'NUMA nodes to take memory from (0-3, 0,1)'],
  ['-m, --memory <bytes>', 'Memory', 'Most memory that the container may use (512m)', parseBytes],
  [
    '--memory-reservation <bytes>',
    'MemoryReservation',
    'Memory to keep when the node runs short',
    parseBytes,
  ],
  [
    '--memory-swap <bytes>',
    'MemorySwap',
    'Most memory and swap together (-1 = no limit)',
    bytesOrUnlimited,
  ],
  [
    '--pids-limit <int>',
    'PidsLimit',
    'Maximum number of processes in the container (-1 = no limit)',
    integerOrUnlimited,
  ],
];

export const limitFlags: readonly HostFlag[] = [
  ...changeableFlags,
  ['--blkio-weight-device <list>', 'BlkioWeightDevice', 'Weight on a disk (PATH:WEIGHT)', weight],
  ['--device-read-bps <list>', 'BlkioDeviceReadBps', 'Read rate (PATH:BYTES)', byteRate],
  ['--device-write-bps <list>', 'BlkioDeviceWriteBps', 'Write rate (PATH:BYTES)', byteRate],
  ['--device-read-iops <list>', 'BlkioDeviceReadIOps', 'Reads per second (PATH:COUNT)', ioRate],
  ['--device-write-iops <list>', 'BlkioDeviceWriteIOps', 'Writes per second (PATH:COUNT)', ioRate],
  ['--cgroup-parent <string>', 'CgroupParent', 'Parent cgroup: a path or a slice'],
  [
    '--memory-swappiness <int>',
    'MemorySwappiness',
    'How readily memory is swapped out, from 0 to 100',
    integerOrUnlimited,
  ],
  ['--oom-kill-disable', 'OomKillDisable', 'Let processes wait at the memory limit'],
  ['--shm-size <bytes>', 'ShmSize', 'Shared memory in /dev/shm', parseBytes],
  ['--ulimit <list>', 'Ulimits', 'Set a ulimit (nofile=1024:2048)', parseUlimit],
];

export const accessFlags: readonly HostFlag[] = [
  ['--privileged', 'Privileged', 'Give all capabilities and devices of the node'],
  ['--cap-add <list>', 'CapAdd', 'Grant a capability (NET_ADMIN)'],
  ['--cap-drop <list>', 'CapDrop', 'Withhold a capability, or ALL'],
  ['--group-add <list>', 'GroupAdd', 'Make the user a member of this group too'],
  ['--security-opt <list>', 'SecurityOpt', 'Set a security option (seccomp=FILE, …)'],
  ['--sysctl <list>', 'Sysctls', 'Set a kernel parameter (NAME=VALUE)'],
  ['--device <list>', 'Devices', 'Add a device (PATH[:PATH][:rwm] or a CDI name)', device],
  ['--device-cgroup-rule <list>', 'DeviceCgroupRules', 'Allow devices by number (c 189:* rwm)'],
  ['--gpus <list>', 'DeviceRequests', 'Add GPUs (all, 2, device=0,1)', gpus],
  ['--runtime <string>', 'Runtime', 'Run with this runtime of the node (crun)'],
  ['--pid <string>', 'PidMode', 'PID namespace: host, container:NAME'],
  ['--ipc <string>', 'IpcMode', 'IPC namespace: shareable, none, host, container:NAME'],
  ['--uts <string>', 'UTSMode', 'UTS namespace: host, container:NAME'],
  ['--userns <string>', 'UsernsMode', "User namespace: private or host (default: the swarm's)"],
  ['--cgroupns <string>', 'CgroupnsMode', 'Cgroup namespace: private, host, container:NAME'],
  ['--volumes-from <list>', 'VolumesFrom', 'Mount the volumes of a container (NAME[:ro])'],
];

export function addHostFlags(command: Command, flags: readonly HostFlag[]): void {
  for (const [usage, , help] of flags) {
    if (usage.endsWith('<list>')) command.option(usage, help, collect);
    else command.option(usage, help);
  }
}

/** The fields for the flags that were given. Throws for an invalid value. */
export function hostFieldsOf(given: object): HostFields {
  const values = new Map<string, string | string[]>(Object.entries(given));
  const fields: Record<string, unknown> = {};
  for (const [usage, field, , parse] of [...limitFlags, ...accessFlags]) {
    const option = new Option(usage);
    const value = values.get(option.attributeName());
    if (value === undefined) continue;
    const convert = (text: string): unknown => parse?.(text, `--${option.name()}`) ?? text;
    if (!Array.isArray(value)) fields[field] = convert(value);
    else fields[field] = field === 'Sysctls' ? parsePairs(value) : value.map(convert);
  }
  return fields;
}
