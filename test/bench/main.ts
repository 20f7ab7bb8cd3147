/** `npm run bench -- SUITE`: measures and prints. A missed goal does not change the exit code. */
import { type BenchOptions, parseOptions } from '../measure/options.ts';

const usage = `usage: npm run bench -- SUITE [--rounds N] [--quick] [--only TEXT] [--alone]
  skeleton    operations of a whole cluster, compared with Docker Swarm if dockerd is installed
  density     1,000 containers on five nodes, and 100 replicas on an overloaded machine
  stacks      'docker stack deploy' of 50 services, compared with Docker Swarm
  interactive 'docker exec' and logs, compared with Docker Swarm
  images      a task whose image another node has, compared with a registry
  builds      'docker build' with buildx, compared with buildah run directly; large contexts
  events      a consumer of events while the leader is killed every 10 s for 5 minutes
  power-cuts  50 power cuts amid writes; fails if an acknowledged object is lost
  takeover    the interruption of a group that moves from Docker; 'check' with 1,000 services
  edge        HTTPS requests and updates under load, compared with Traefik; 1,000 routes
  volumes     moves of 2 GB in 20,000 files under writes, compared with rsync over ssh
  scheduler   placement of many tasks on many nodes, in memory
  dashboard   the page in Chromium with 1,000 nodes and 10,000 tasks
  autoscale   the autoscaler's damping and its alternatives, in a simulation
  scale       a leader with 1,000 simulated workers and 10,000 tasks: lag, memory, response times
  raft        proposals, reads and leader changes, compared with etcd if it is installed
  network     tunnels, virtual addresses, published ports and names, compared with a plain path
`;

/** Each suite resolves to whether everything could be measured. Imported only when needed. */
const suites: Readonly<Record<string, (options: BenchOptions) => Promise<boolean>>> = {
  skeleton: async (options) => (await import('./skeleton/suite.ts')).runSkeleton(options),
  density: async (options) => (await import('./density.ts')).runDensity(options),
  stacks: async (options) => (await import('./stacks.ts')).runStacks(options),
  interactive: async (options) => (await import('./interactive/suite.ts')).runInteractive(options),
  images: async (options) => (await import('./images.ts')).runImages(options),
  builds: async (options) => (await import('./builds.ts')).runBuilds(options),
  events: async (options) => (await import('./events.ts')).runEvents(options),
  'power-cuts': async (options) => (await import('./power-cuts/suite.ts')).runPowerCuts(options),
  takeover: async (options) => (await import('./takeover/suite.ts')).runTakeover(options),
  edge: async (options) => (await import('./edge/suite.ts')).runEdge(options),
  volumes: async (options) => (await import('./volumes/suite.ts')).runVolumes(options),
  scheduler: async (options) => (await import('./scheduler/suite.ts')).runScheduler(options),
  autoscale: async (options) => (await import('./autoscale.ts')).runAutoscale(options),
  scale: async (options) => (await import('./scale/suite.ts')).runScale(options),
  dashboard: async (options) => (await import('./dashboard.ts')).runDashboard(options),
  raft: async (options) => (await import('./raft/suite.ts')).runRaft(options),
  network: async (options) => (await import('./network/suite.ts')).runNetwork(options),
};

const parsed = parseOptions(process.argv.slice(2));
const run = parsed === undefined ? undefined : suites[parsed.suite];
if (parsed === undefined || run === undefined) {
  process.stderr.write(usage);
  process.exit(2);
}
process.exitCode = (await run(parsed.options)) ? 0 : 1;
