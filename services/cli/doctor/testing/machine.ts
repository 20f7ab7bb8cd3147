/** A machine without faults, for tests that add some. */
import type { MachineReader } from '../read/machine.ts';
import type { DaemonInfo, Machine } from '../types.ts';

export const healthyMachine: Machine = {
  packageManager: 'apt-get',
  missingPrograms: [],
  missingCopyPrograms: [],
  controllers: new Set(['memory', 'cpu', 'pids']),
  hasSeccomp: true,
  forwarded: [],
  wrongSysctls: [],
  sysctlFiles: [],
  networkLacks: [],
  firewallTables: [],
  firewallProblems: [],
  links: [{ name: 'eth0', mtuBytes: 1_500, addresses: ['192.0.2.1'] }],
  listeners: [],
  disk: {
    path: '/var/lib/shoal',
    type: 0xef53,
    totalBytes: 100e9,
    freeBytes: 50e9,
    totalFiles: 1e6,
    freeFiles: 9e5,
  },
  isTimeSynchronized: true,
  resolvConf: 'nameserver 192.0.2.53\n',
  builder: { version: 'buildah version 1.28.2 (', hasNetavark: false },
  edge: { hasHaproxy: true, isRunning: false, takenPorts: [] },
  isDockerRunning: false,
  shellProxy: '',
};

/** The answer of a daemon that is in no swarm. */
export const idleInfo: DaemonInfo = {
  Name: 'host1',
  DockerRootDir: '/var/lib/shoal',
  HttpProxy: '',
  HttpsProxy: '',
  NoProxy: '',
  RegistryConfig: { IndexConfigs: { 'docker.io': { Mirrors: [] } } },
  Swarm: {
    NodeID: '',
    NodeAddr: '',
    LocalNodeState: 'inactive',
    ControlAvailable: false,
    Error: '',
    RemoteManagers: null,
  },
};

/** Without a machine, the user is not root. All addresses can be reached. */
export function fakeReader(machine?: Machine): MachineReader {
  return {
    hostname: () => idleInfo.Name,
    isRoot: () => machine !== undefined,
    readAll: async () => machine ?? healthyMachine,
    readEntrance: async () => machine ?? healthyMachine,
    reach: async () => undefined,
    traces: {
      versions: async () => ({ runc: '1.1.5' }),
      settings: async () => ({ file: undefined, flags: [] }),
      log: async () => [],
    },
  };
}
