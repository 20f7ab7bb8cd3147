/** The suites of `npm run bench`. Each is imported only when it runs. */
import type { BenchOptions } from '../measure/options.ts';
import type { Peer } from './header.ts';

export interface Suite {
  readonly about: string;
  /** Resolves to whether everything could be measured. */
  run(options: BenchOptions): Promise<boolean>;
  /** The default of `--rounds`. */
  readonly rounds: number;
  /** The default with `--quick`, if it is not one. */
  readonly quickRounds?: number;
  /** The programs whose versions the header names. */
  readonly peers?: readonly Peer[];
  /**
   * How `--against` works. `labs`: the suite measures `options.old` in a lab of its own. `runs`: the
   * suite contains the measured code, so the suites of both commits run in turn.
   */
  readonly against?: 'labs' | 'runs';
}

export const suites: Readonly<Record<string, Suite>> = {
  skeleton: {
    about: 'operations of a whole cluster, compared with Docker Swarm and Nomad',
    run: async (options) => (await import('./skeleton/suite.ts')).runSkeleton(options),
    rounds: 3,
    peers: ['nomad'],
    against: 'labs',
  },
  apps: {
    about: "the examples' images, compared with Docker Swarm; on Debian 13 by default",
    run: async (options) => (await import('./apps/suite.ts')).runApps(options),
    rounds: 3,
    peers: ['docker-registry'],
    against: 'labs',
  },
  cli: {
    about: "'shoal service ls', compared with an empty Node.js process and with docker",
    run: async (options) => (await import('./cli.ts')).runCli(options),
    rounds: 5,
    peers: ['docker'],
    against: 'labs',
  },
  density: {
    about: '1,000 containers on five nodes, and 100 replicas on an overloaded machine',
    run: async (options) => (await import('./density.ts')).runDensity(options),
    rounds: 1,
    against: 'labs',
  },
  stacks: {
    about: "'docker stack deploy' of 50 services, compared with Docker Swarm",
    run: async (options) => (await import('./stacks.ts')).runStacks(options),
    rounds: 3,
    peers: ['docker'],
    against: 'labs',
  },
  interactive: {
    about: "'docker exec' and logs, compared with Docker Swarm",
    run: async (options) => (await import('./interactive/suite.ts')).runInteractive(options),
    rounds: 3,
    against: 'labs',
  },
  'log-search': {
    about: "a search of 1 GB of logs, compared with 'zstd -dc | grep'",
    run: async (options) => (await import('./log-search.ts')).runLogSearch(options),
    rounds: 3,
  },
  images: {
    about: 'a task whose image another node has, compared with a registry',
    run: async (options) => (await import('./images.ts')).runImages(options),
    rounds: 3,
    peers: ['docker-registry'],
    against: 'runs',
  },
  pulls: {
    about: "the processor time of a pull of PostgreSQL's image",
    run: async (options) => (await import('./pulls.ts')).runPulls(options),
    rounds: 5,
    peers: ['docker-registry'],
    against: 'labs',
  },
  builds: {
    about: "'docker build' with buildx, compared with buildah run directly; large contexts",
    run: async (options) => (await import('./builds.ts')).runBuilds(options),
    rounds: 11,
    quickRounds: 3,
    peers: ['buildah'],
    against: 'runs',
  },
  userns: {
    about: 'the start of a task with its own user namespace, compared with one without',
    run: async (options) => (await import('./userns.ts')).runUserns(options),
    rounds: 15,
    quickRounds: 3,
  },
  push: {
    about:
      "from 'stack sync' to the answer of a changed line, compared with 'stack deploy --build'",
    run: async (options) => (await import('./push.ts')).runPush(options),
    rounds: 10,
    quickRounds: 2,
    peers: ['buildah'],
    against: 'runs',
  },
  events: {
    about: 'a consumer of events while the leader is killed every 10 s for 5 minutes',
    run: async (options) => (await import('./events.ts')).runEvents(options),
    rounds: 1,
  },
  'power-cuts': {
    about: '50 power cuts amid writes; fails if an acknowledged object is lost',
    run: async (options) => (await import('./power-cuts/suite.ts')).runPowerCuts(options),
    // Power cuts for each swarm.
    rounds: 25,
    quickRounds: 2,
  },
  takeover: {
    about: "the interruption of a group that moves from Docker; 'check' with 1,000 services",
    run: async (options) => (await import('./takeover/suite.ts')).runTakeover(options),
    rounds: 3,
    against: 'runs',
  },
  edge: {
    about: 'HTTPS requests and updates under load, compared with Traefik; 1,000 routes',
    run: async (options) => (await import('./edge/suite.ts')).runEdge(options),
    rounds: 3,
    peers: ['traefik'],
    against: 'runs',
  },
  address: {
    about: 'from a power cut of its holder to the next answer at a floating address',
    run: async (options) => (await import('./edge/address.ts')).runAddress(options),
    rounds: 5,
    against: 'runs',
  },
  faults: {
    about: 'the seconds of failed requests in each fault of one machine or link',
    run: async (options) => (await import('./faults.ts')).runFaults(options),
    rounds: 1,
  },
  volumes: {
    about: 'moves of 2 GB in 20,000 files under writes, compared with rsync over ssh',
    run: async (options) => (await import('./volumes/suite.ts')).runVolumes(options),
    rounds: 3,
    peers: ['rsync'],
    against: 'runs',
  },
  rebuild: {
    about: "the rebuild and a copy of a stack with 2 GB, compared with 'restic restore'",
    run: async (options) => (await import('./volumes/rebuild.ts')).runRebuild(options),
    rounds: 3,
    peers: ['restic'],
  },
  backups: {
    about: "single files out of a backup of 2 GB, and 'backup ls', compared with restic",
    run: async (options) => (await import('./volumes/backups.ts')).runBackups(options),
    rounds: 5,
    peers: ['restic'],
    against: 'labs',
  },
  scheduler: {
    about: 'placement of many tasks on many nodes, in memory',
    run: async (options) => (await import('./scheduler/suite.ts')).runScheduler(options),
    rounds: 3,
    against: 'runs',
  },
  dashboard: {
    about: 'the page in Chromium with 1,000 nodes and 10,000 tasks',
    run: async (options) => (await import('./dashboard.ts')).runDashboard(options),
    rounds: 1,
  },
  autoscale: {
    about: "the autoscaler's damping and its alternatives, in a simulation",
    run: async (options) => (await import('./autoscale.ts')).runAutoscale(options),
    rounds: 1,
  },
  scale: {
    about: '1,000 simulated workers and 10,000 tasks: lag, memory, response times',
    run: async (options) => (await import('./scale/suite.ts')).runScale(options),
    rounds: 1,
    against: 'runs',
  },
  history: {
    about: "a manager's memory after 3,000 tasks have run and were removed",
    run: async (options) => (await import('./scale/history.ts')).runHistory(options),
    rounds: 1,
    against: 'runs',
  },
  raft: {
    about: 'proposals, reads and leader changes, compared with etcd',
    run: async (options) => (await import('./raft/suite.ts')).runRaft(options),
    rounds: 5,
    peers: ['etcd'],
    against: 'runs',
  },
  network: {
    about: 'tunnels, virtual addresses, published ports and names, compared with a plain path',
    run: async (options) => (await import('./network/suite.ts')).runNetwork(options),
    rounds: 7,
    peers: ['dnsmasq'],
    against: 'runs',
  },
  encryption: {
    about: 'traffic between containers over public addresses, compared with plain VXLAN',
    run: async (options) =>
      (await import('./network/encryption.ts')).runEncryption(options, 'namespaces'),
    rounds: 5,
  },
  wireguard: {
    about: "the same in virtual machines, with the kernel's WireGuard",
    run: async (options) => (await import('./network/encryption.ts')).runEncryption(options, 'vm'),
    rounds: 3,
  },
};
