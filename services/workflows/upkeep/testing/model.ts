/** A swarm and its machines in memory. It records each step that would do harm. */

import { Exit } from '#lib/process/exit';
import { rebootMarkOf } from '#model/node/reboot';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { Facts, Machines, Package, Plan, Swarm, Upkeep } from '../types.ts';

export const balancerMs = 30_000;
const restartMs = 5_000;
const taskMs = 2_000;

export class Host {
  readonly name: string;
  spec: NodeJson['Spec'];
  version = '0.4.0';
  architecture = 'amd64';
  /** What its apt offers, if the model has no file. */
  offer: Package | undefined;
  needsReboot = false;
  reboots = 0;
  installs = 0;
  /** Its daemon is away until then. */
  awayUntilMs = 0;
  /** The machine is off until then. */
  offUntilMs = 0;
  /** How long its manager needs to catch up after its daemon is back. */
  catchUpMs = 0;
  /** It has been behind for a minute. */
  isLagging = false;
  isLocked = false;
  /** Whether a task with a volume belongs here. */
  hasDatabase = false;
  /** If its database has a primary check: how long after its start it passes. */
  electionMs: number | undefined;
  /** Whether a task has no other node. */
  hasPinnedTask = false;
  /** The database runs between these times. */
  database = { fromMs: 0, untilMs: Number.POSITIVE_INFINITY };
  /** When it began to fail the health check. */
  leavesSinceMs: number | undefined;

  constructor(name: string, Availability: NodeJson['Spec']['Availability'] = 'active') {
    this.name = name;
    const Role = name.startsWith('m') ? 'manager' : 'worker';
    this.spec = { Role, Availability, Labels: { zone: 'a' } };
  }

  get bootId(): string {
    return `${this.name}-${this.reboots}`;
  }
}

export class Model {
  readonly hosts: readonly Host[];
  /** Steps that would have done harm. */
  readonly violations: string[] = [];
  readonly plans: Plan[] = [];
  /** The names of the hosts that were restarted, in order. */
  readonly restarted: string[] = [];
  package: Package = { kind: 'deb', version: '0.5.0', architecture: 'amd64' };
  isPackageBroken = false;
  hasAutolock = false;
  /** The host on which the command runs. */
  local: Host | undefined;
  #nowMs = 0;
  #stepsLeft = 0;

  constructor(hosts: readonly Host[]) {
    this.hosts = hosts;
  }

  host(name: string): Host {
    const host = this.hosts.find((one) => one.name === name);
    if (host === undefined) throw new Error(`no host ${name}`);
    return host;
  }

  nodes(): [NodeJson, ...NodeJson[]] {
    return this.hosts.map((host) => this.#nodeOf(host)) as [NodeJson, ...NodeJson[]];
  }

  databaseRuns({ hasDatabase, database }: Host): boolean {
    return hasDatabase && database.fromMs <= this.#nowMs && this.#nowMs < database.untilMs;
  }

  /** For one run of a command, which is killed after `steps` steps. */
  upkeep(steps = Number.POSITIVE_INFINITY): Upkeep {
    this.#stepsLeft = steps;
    return {
      swarm: this.#swarm(),
      machines: this.#machines(),
      timeoutMs: 60_000,
      nowMs: () => this.#nowMs,
      sleep: (ms) =>
        this.#step(() => {
          this.#nowMs += ms;
        }),
      show: () => undefined,
      print: () => undefined,
      agree: (plan) => this.#step(() => this.plans.push(plan) > 0),
    };
  }

  /** Time passes, as between two runs of a command. */
  rest(ms = 2 * restartMs): void {
    this.#nowMs += ms;
  }

  async #step<T>(work: () => T): Promise<T> {
    if (this.#stepsLeft-- <= 0) throw new Exit(130);
    return work();
  }

  #isUp({ awayUntilMs, isLocked }: Host): boolean {
    return this.#nowMs >= awayUntilMs && !isLocked;
  }

  #isBehind(host: Host): boolean {
    return this.#isUp(host) && this.#nowMs < host.awayUntilMs + host.catchUpMs;
  }

  #nodeOf(host: Host): NodeJson {
    const Reachability = this.#isUp(host) && !host.isLagging ? 'reachable' : 'unreachable';
    const lag = this.#isBehind(host) || host.isLagging ? { CatchingUp: true } : {};
    const ManagerStatus = { Reachability, Leader: host.name === 'm1', ...lag };
    return {
      ID: host.name,
      Spec: host.spec,
      Description: { Hostname: host.name, Engine: { EngineVersion: host.version } },
      Status: { State: this.#isUp(host) ? 'ready' : 'down' },
      ...(host.spec.Role === 'manager' ? { ManagerStatus } : {}),
    } as NodeJson;
  }

  #setSpec(host: Host, spec: NodeJson['Spec']): void {
    const { 'shoal.volumes.drain': drain, ...others } = spec.Labels ?? {};
    const isDrained = spec.Availability === 'drain';
    host.spec = isDrained ? spec : { ...spec, Labels: others };
    const leaves = isDrained && rebootMarkOf(spec.Labels)?.kind === 'open';
    host.leavesSinceMs = leaves ? (host.leavesSinceMs ?? this.#nowMs) : undefined;
    if (isDrained && drain === undefined) {
      host.database.untilMs = Math.min(host.database.untilMs, this.#nowMs + taskMs);
    } else if (spec.Availability === 'active' && Number.isFinite(host.database.untilMs)) {
      host.database = { fromMs: this.#nowMs + taskMs, untilMs: Number.POSITIVE_INFINITY };
    }
  }

  #primaryOf(host: Host): ServiceJson['PrimaryStatus'] {
    const { electionMs, database, name } = host;
    if (electionMs === undefined) return undefined;
    const isElected = this.databaseRuns(host) && this.#nowMs >= database.fromMs + electionMs;
    return isElected ? { TaskID: 't', NodeID: name } : {};
  }

  #swarm(): Swarm {
    const serviceOf = (host: Host): ServiceJson =>
      ({
        ID: `db-${host.name}`,
        Spec: { Name: `db-${host.name}`, Labels: { 'shoal.route': 'a.test' }, TaskTemplate: {} },
        PrimaryStatus: this.#primaryOf(host),
        ServiceStatus: {
          DesiredTasks: Number(host.hasDatabase),
          RunningTasks: Number(this.databaseRuns(host)),
        },
      }) as unknown as ServiceJson;
    const taskOf = (host: Host): TaskJson =>
      ({
        ServiceID: `db-${host.name}`,
        Spec: { ContainerSpec: { Mounts: [{ Type: 'volume', Source: 'db' }] } },
        Status: { State: this.databaseRuns(host) ? 'running' : 'shutdown' },
      }) as unknown as TaskJson;
    return {
      nodes: () => this.#step(() => this.nodes()),
      services: () => this.#step(() => this.hosts.map(serviceOf)),
      tasksOn: ({ ID }) =>
        this.#step(() => (this.host(ID).hasDatabase ? [taskOf(this.host(ID))] : [])),
      tasksOf: () => this.#step(() => []),
      mustHandOver: async () => false,
      leftFiles: async () => [],
      volumeWorkOn: () => this.#step(() => []),
      update: ({ ID }, change) =>
        this.#step(() => this.#setSpec(this.host(ID), change(this.host(ID).spec))),
      drain: ({ ID }) =>
        this.#step(() => {
          const host = this.host(ID);
          const Labels = { ...host.spec.Labels, 'shoal.volumes.drain': 'keep' };
          this.#setSpec(host, { ...host.spec, Labels, Availability: 'drain' });
          if (host.hasPinnedTask) throw new AggregateError([new Error('a task has no other node')]);
        }),
    };
  }

  #restart(host: Host): void {
    const away = this.hosts.filter((other) => other !== host && !this.#isUp(other));
    if (away.length > 0 && this.#isUp(host)) this.violations.push(`${host.name} is not alone`);
    const behind = this.hosts.find((other) => other !== host && this.#isBehind(other));
    if (behind) this.violations.push(`${host.name} restarts while ${behind.name} is behind`);
    this.restarted.push(host.name);
    host.awayUntilMs = this.#nowMs + restartMs;
    host.isLocked = this.hasAutolock && host.spec.Role === 'manager';
  }

  #reboot(host: Host): void {
    const leftMs = this.#nowMs - (host.leavesSinceMs ?? this.#nowMs);
    if (leftMs < balancerMs) this.violations.push(`balancers still use ${host.name}`);
    for (const other of this.hosts.filter(({ hasDatabase }) => hasDatabase)) {
      if (this.databaseRuns(other) !== (other === host)) continue;
      this.violations.push(`${host.name} reboots at a bad time for the database on ${other.name}`);
    }
    this.#restart(host);
    host.offUntilMs = host.awayUntilMs - taskMs;
    host.reboots++;
    host.needsReboot = false;
    if (host === this.local) this.#stepsLeft = 0;
  }

  #factsOf(host: Host): Facts {
    const answers = this.#nowMs >= host.awayUntilMs;
    const state = host.isLocked ? 'locked' : 'active';
    return {
      ...{ bootId: host.bootId, needsReboot: host.needsReboot, architecture: host.architecture },
      ...{ packageVersion: host.version, isConfigured: true },
      ...{ state: answers ? state : '', nodeId: this.#isUp(host) ? host.name : '' },
    };
  }

  #machines(): Machines {
    const on = <T>({ ID }: NodeJson, work: (host: Host) => T): Promise<T> =>
      this.#step(() => {
        if (this.#nowMs < this.host(ID).offUntilMs) throw new Error('no route to host');
        return work(this.host(ID));
      });
    return {
      read: (node) => on(node, (host) => this.#factsOf(host)),
      inspectPackage: (node) => on(node, (host) => host.offer ?? this.package),
      install: (node, version) =>
        on(node, (host) => {
          this.#restart(host);
          host.installs++;
          if (this.isPackageBroken) host.awayUntilMs = Number.POSITIVE_INFINITY;
          else host.version = version;
        }),
      unlock: (node) =>
        on(node, (host) => {
          host.isLocked = false;
        }),
      reboot: (node, bootId) =>
        on(node, (host) => (host.bootId === bootId ? this.#reboot(host) : undefined)),
    };
  }
}
