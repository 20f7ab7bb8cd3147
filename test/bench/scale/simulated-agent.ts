/**
 * A worker without containers and kernel. The leader sees what it sees of a real one: a TLS
 * connection, the real session and reporter, the stream of calls, and the network tables.
 */

import { Relay } from '#agent/calls/relay';
import { describeNode } from '#agent/description/node-description';
import { Session } from '#agent/session/session';
import { Reporter } from '#agent/worker/reporter';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { systemTransport } from '#lib/rpc/transport';
import { taskStateText } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { AgentService, RelayService } from '#proto/gen/shoal';
import {
  AssignmentChangeAssignmentAction,
  type AssignmentsMessage,
  ContainerStatus,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Connections } from '#services/daemon/node/connections';
import { type Material, tlsInfoOf } from '#services/daemon/node/identity/material';
import { sessionClients } from '#services/daemon/node/session-clients';
import { pause } from '../until.ts';
import { dialedBy } from './addresses.ts';
import { SimulatedNetwork } from './simulated-network.ts';

/** About what containerd needs to create, to start or to stop a container. */
const stepMs = 100;
const machine = { machine: 'x86_64', os: 'linux', processors: 8, memoryBytes: 32 * 2 ** 30 };
const deps = { clock: systemClock, random: systemRandom, log: nullLogger };

interface Run {
  task: Task;
  state: TaskState;
  isBusy: boolean;
}

function nextState({ task: { desiredState }, state }: Run): TaskState | undefined {
  if (state > TaskState.RUNNING) return undefined;
  if (desiredState > TaskState.RUNNING) return TaskState.SHUTDOWN;
  const { PREPARING, READY, STARTING, RUNNING } = TaskState;
  return [PREPARING, READY, STARTING, RUNNING].find((next) => next > state && next <= desiredState);
}

export class SimulatedAgent {
  /** How many tasks this node has been given. */
  assigned = 0;
  readonly #runs = new Map<string, Run>();
  readonly #reporter: Reporter;
  readonly #network: SimulatedNetwork;
  readonly #session: Session;

  constructor(worker: number, address: string, material: Material) {
    const route = (manager: string): string => dialedBy(worker, manager);
    const connections = new Connections(() => material, systemTransport, route);
    const { connect, connectTables } = sessionClients(
      (manager, options) => connections.open(manager, '', options),
      systemClock,
    );
    this.#network = new SimulatedNetwork(() => connectTables(session.state.manager ?? ''));
    this.#reporter = new Reporter({
      ...deps,
      send: (updates, signal) => session.report(updates, signal),
    });
    const relay = new Relay({
      ...deps,
      leader: () => session.relay,
      connect: (manager) => connections.client(RelayService, manager),
      service: AgentService,
      handlers: {},
    });
    const sessionChanged = (isConnected: boolean): void => {
      relay.sessionChanged();
      this.#network.sessionChanged(isConnected);
      if (isConnected) this.#reporter.connected();
      else this.#reporter.disconnected();
    };
    const session: Session = new Session(
      { managers: [{ nodeId: '', address }] },
      {
        ...deps,
        connect,
        listener: {
          onConnected: () => sessionChanged(true),
          onDisconnected: () => sessionChanged(false),
          onNode: ({ gatewaySubnet }) => this.#network.setBlock(gatewaySubnet),
          onRootCa: () => {},
          onManagers: () => {},
          onAssignments: async (message) => this.#assign(message),
        },
      },
    );
    const abilities = { canEncrypt: false, hasMacvlan: true };
    const description = describeNode(
      { ...machine, hostname: `w${worker + 1}` },
      { version: '0.2.0', labels: {} },
      abilities,
    );
    this.#session = session;
    session.start({ ...description, tlsInfo: tlsInfoOf(material) });
    relay.start();
    void this.#reporter.run(new AbortController().signal);
  }

  /** The leader's address, once the node has a session and its network tables. */
  get leader(): string | undefined {
    return this.#network.isConnected ? this.#session.state.manager : undefined;
  }

  #assign({ changes }: AssignmentsMessage): void {
    for (const { assignment, action } of changes) {
      const task = assignment?.task;
      if (task === undefined) continue;
      if (action === AssignmentChangeAssignmentAction.REMOVE) {
        this.#runs.delete(task.id);
        this.#reporter.forget(task.id);
        continue;
      }
      if (!this.#runs.has(task.id)) this.assigned++;
      const run = this.#runs.get(task.id) ?? { task, state: TaskState.ASSIGNED, isBusy: false };
      run.task = task;
      this.#runs.set(task.id, run);
      if (!run.isBusy) void this.#advance(run);
    }
  }

  async #advance(run: Run): Promise<void> {
    const { id } = run.task;
    run.isBusy = true;
    for (let state = nextState(run); state !== undefined; state = nextState(run)) {
      if (run.state === TaskState.RUNNING) await this.#network.drain(id);
      if (state !== TaskState.PREPARING && state !== TaskState.STARTING) await pause(stepMs);
      if (state === TaskState.READY) this.#network.attach(id);
      if (state === TaskState.SHUTDOWN) this.#network.detach(id);
      run.state = state;
      this.#reporter.offer(
        id,
        TaskStatus.create({
          state,
          message: taskStateText(state),
          timestamp: timestampOfMs(systemClock.now()),
          container: ContainerStatus.create({ containerId: id.padEnd(64, '0'), pid: 1 }),
        }),
      );
    }
    run.isBusy = false;
  }
}
