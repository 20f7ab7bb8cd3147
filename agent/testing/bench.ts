/** Runs an agent on a machine in memory, with fake managers and a fake clock. */
import assert from 'node:assert/strict';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { MachineCore } from '#machine/core';
import { ModelHost, modelPlaces } from '#machine/testing/model-host';
import {
  createNetworkTable,
  createTableEndpoint,
  createTableNode,
  createTableService,
  EndpointState,
  type NetworkTable,
} from '#proto/gen/shoal';
import type { AssignmentsMessage, Task } from '#proto/gen/swarm';
import {
  AssignmentChangeAssignmentAction,
  AssignmentsMessageType,
  createAnnotations,
  createAssignment,
  createAssignmentChange,
  createAssignmentsMessage,
  createContainerSpec,
  createDriver,
  createNetwork,
  createNetworkAttachment,
  createNetworkSpec,
  createNode,
  createTask,
  createTaskSpec,
  createTaskStatus,
  TaskState,
} from '#proto/gen/swarm';
import { Agent } from '../agent.ts';
import { noCopies } from '../images/testing/no-copies.ts';
import { add, FakeManager } from '../session/testing/fake-manager.ts';
import type { CloneState } from '../session/types.ts';
import { FakeTables } from '../tables/testing/fake-tables.ts';

const roundsMax = 20_000;

const task: Task = createTask({
  id: 'task1',
  serviceId: 'service1',
  nodeId: 'node1',
  slot: 1,
  serviceAnnotations: createAnnotations({ name: 'web' }),
  spec: createTaskSpec({ container: createContainerSpec({ image: 'web:1' }) }),
  status: createTaskStatus({ state: TaskState.ASSIGNED }),
  desiredState: TaskState.RUNNING,
});

function assigning(assigned: Task): AssignmentsMessage {
  const assignment = createAssignment({ task: assigned });
  const action = AssignmentChangeAssignmentAction.UPDATE;
  const changes = [createAssignmentChange({ assignment, action })];
  return createAssignmentsMessage({
    type: AssignmentsMessageType.COMPLETE,
    resultsIn: '1',
    changes,
  });
}

export const complete: AssignmentsMessage = assigning(task);

export const overlay: NetworkTable = createNetworkTable({
  networkId: 'front',
  version: 1,
  vni: 4097,
  mtu: 1450,
  subnets: ['10.0.1.0/24'],
  services: [createTableService({ serviceId: 'service1', virtualIps: ['10.0.1.200'] })],
  nodes: [1, 2].map((number) =>
    createTableNode({ nodeId: `node${number}`, number, address: `192.0.2.${number}` }),
  ),
  endpoints: [1, 2].map((number) =>
    createTableEndpoint({
      taskId: `task${number}`,
      serviceId: 'service1',
      nodeId: `node${number}`,
      addresses: [`10.0.1.1${number}`],
      state: EndpointState.ENDPOINT_READY,
    }),
  ),
});

export const onOverlay: Task = {
  ...task,
  networks: [
    createNetworkAttachment({
      addresses: ['10.0.1.11/24'],
      network: createNetwork({
        id: 'front',
        spec: createNetworkSpec({ annotations: createAnnotations({ name: 'front' }) }),
        driverState: createDriver({ name: 'overlay' }),
      }),
    }),
  ],
};

/** A machine in memory and its managers. */
export class Bench {
  readonly clock = new FakeClock();
  readonly host = new ModelHost(this.clock);
  readonly runtime = this.host.runtime;
  readonly kernel = this.host.kernel;
  readonly connections: FakeManager[] = [];
  readonly tables = new FakeTables();
  readonly saved: string[] = [];
  tablesAsked = 0;
  clone: CloneState = { isSet: false, set: () => assert.fail('no leader calls it a clone') };
  /** The machine of the last run. */
  machine!: MachineCore;

  constructor() {
    this.runtime.addImage('web:1');
  }

  /** Starts another run of the daemon, and returns its agent. */
  async agent(addresses: readonly string[]): Promise<Agent> {
    await this.machine?.stop();
    this.machine = await this.host.open();
    return this.nextAgent(addresses);
  }

  /** Returns a new agent for the machine that is open. */
  nextAgent(addresses: readonly string[]): Agent {
    return new Agent(
      {
        dataRoot: modelPlaces.dataRoot,
        execRoot: modelPlaces.execRoot,
        nodeId: 'node1',
        dataPathAddress: '',
        engine: { version: '0.1.0', labels: {} },
        managers: addresses.map((address) => ({ nodeId: address, address })),
      },
      {
        ...this.host.deps,
        machine: this.machine,
        clone: this.clone,
        attachments: { attach: () => assert.fail(), detach: () => assert.fail() },
        sealing: { seal: (plain) => plain, open: (sealed) => sealed },
        connect: (address) => add(this.connections, new FakeManager(address)).client(),
        connectTables: () => {
          this.tablesAsked++;
          return this.tables.client();
        },
        copier: noCopies,
        connectRelay: () => assert.fail('no manager calls this agent'),
        tunnelAddress: () => '',
        readMachine: () => ({
          hostname: this.host.hostname,
          machine: 'x86_64',
          os: 'linux',
          processors: 2,
          memoryBytes: 1024,
        }),
        saveManagers: async (managers) => {
          this.saved.push(...managers.map(({ address }) => address));
        },
        onNode: () => undefined,
        onRootCa: () => undefined,
        onBroken: (error) => {
          throw error;
        },
      },
    );
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    for (let round = 0; round < roundsMax; round++) {
      if (isTrue()) return;
      this.clock.advance(10);
      await settle();
    }
    throw new Error(`never happened: ${what}`);
  }

  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.clock.advance(1_000);
      await settle();
    }
  }

  /** Advances the clock until `work` has ended. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isOver = false;
    void Promise.allSettled([work]).then(() => {
      isOver = true;
    });
    await this.until('the end of the work', () => isOver);
    return work;
  }
}

export async function withBench(story: (bench: Bench) => Promise<void>): Promise<void> {
  const bench = new Bench();
  await story(bench);
  await bench.finish(bench.machine.stop());
}

export function stop(bench: Bench, agent: Agent): Promise<void> {
  return bench.finish(agent.stop());
}

/** An agent that is connected to a leader and runs one task. */
export async function withTask(bench: Bench, assigned: Task = task): Promise<Agent> {
  const agent = await bench.agent(['m1']);
  await agent.start();
  await bench.until('connected', () => bench.connections.length > 0);
  const [manager] = bench.connections;
  manager?.register('s1', { node: createNode({ id: 'node1', gatewaySubnet: '10.240.4.0/23' }) });
  await bench.until('asked for assignments', () => manager?.assignments.length === 1);
  await bench.until('asked for tables', () => bench.tables.streams.length > 0);
  if (assigned.networks.length > 0) bench.tables.pushTables(overlay);
  manager?.assignments[0]?.push(assigning(assigned));
  const isRunning = () => manager?.statuses.get('task1')?.state === TaskState.RUNNING;
  await bench.until('reported as running', isRunning);
  return agent;
}
