/** Records, requests and a node's networks for tests of standalone containers. */

import { FakeNetwork } from '#agent/worker/testing/fake-network';
import { must } from '#lib/assert';
import type { ShoalError } from '#lib/errors';
import {
  createAnnotations,
  createNetwork,
  createNetworkAttachment,
  createNetworkAttachmentSpec,
  createNetworkSpec,
  createTask,
  createTaskSpec,
  createTaskStatus,
  TaskState,
} from '#proto/gen/swarm';
import type { NetworksState, NodeNetworking } from '../../../network/node-networking.ts';
import type { AttachmentRequest, NodeTask } from '../../../network/table-source.ts';
import type { NetworkSettings, StandaloneRecord, StandaloneRequest } from '../types.ts';

const place: NetworkSettings = {
  kind: 'own',
  networks: [],
  isOnBridge: true,
  ports: [],
  hostname: '',
  hosts: [],
  dns: { nameservers: [], search: [], options: [] },
};

export function plainRecord(changes: Partial<StandaloneRecord> = {}): StandaloneRecord {
  return {
    id: 'c'.repeat(64),
    name: 'debug',
    place,
    restart: { name: 'no', retriesMax: 0 },
    autoRemove: false,
    stopGraceMs: 10_000,
    phase: 'down',
    isStoppedByHand: false,
    hasStarted: false,
    removal: 'no',
    restarts: 0,
    pauseMs: 0,
    restartAtMs: 0,
    seenExit: '',
    exitCode: 0,
    error: '',
    ...changes,
  };
}

export function plainRequest(changes: Partial<StandaloneRequest> = {}): StandaloneRequest {
  return {
    name: 'debug',
    image: 'busybox',
    labels: {},
    command: [],
    args: [],
    env: [],
    workingDirectory: '',
    user: '',
    groups: [],
    hasTerminal: false,
    hasInput: false,
    readOnlyRoot: false,
    init: false,
    stopSignal: '',
    stopGraceMs: 10_000,
    healthcheck: undefined,
    mounts: [],
    resources: { nanoCpus: 0, memoryBytes: 0, memorySwapBytes: 0, pids: 0 },
    ulimits: [],
    sysctls: {},
    capabilityAdd: [],
    capabilityDrop: [],
    noNewPrivileges: false,
    seccompProfile: 'default',
    oomScoreAdj: 0,
    place,
    restart: { name: 'no', retriesMax: 0 },
    autoRemove: false,
    ...changes,
  };
}

/** Settings for a container on these swarm networks. */
export function onNetworks(...targets: readonly string[]): NetworkSettings {
  const networks = targets.map((target) => ({ target, aliases: [], addresses: [] }));
  return { ...place, networks, isOnBridge: networks.length === 0 };
}

/** A node in a swarm whose managers attach containers at once, unless they refuse. */
export class FakeNode {
  readonly network = new FakeNetwork();
  readonly requests: AttachmentRequest[] = [];
  /** Errors of the managers, by network. */
  readonly refusals = new Map<string, ShoalError>();
  attached: NodeTask[] = [];
  #count = 0;

  get networking(): Omit<NodeNetworking, 'signal'> {
    const { network } = this;
    return {
      network,
      swarm: {
        attachments: {
          attach: (request) => this.#attach(request),
          detach: (id) => this.#detach(id),
        },
        tasks: () => this.attached,
        hasAllTasks: () => true,
      },
    };
  }

  /** Tells the standalone containers the state of the networks. */
  announce: (state: NetworksState) => Promise<void> = async () => undefined;

  watch(listener: (state: NetworksState) => Promise<void>): void {
    this.announce = listener;
  }

  /** `CONTAINER-NAME NETWORK` of each attachment. */
  get names(): readonly string[] {
    return this.attached.map(
      ({ task }) => `${task.annotations?.name} ${task.networks[0]?.network?.id}`,
    );
  }

  async #attach(requested: AttachmentRequest): Promise<void> {
    this.requests.push(requested);
    const refusal = this.refusals.get(requested.target);
    if (refusal !== undefined) throw refusal;
    const { containerId, containerName = '', target } = requested;
    const spec = createNetworkSpec({
      annotations: createAnnotations({ name: target }),
      internal: target.startsWith('internal'),
    });
    const network = createNetwork({ id: target, spec });
    const task = createTask({
      id: `x${++this.#count}`,
      annotations: createAnnotations({ name: containerName }),
      spec: createTaskSpec({ attachment: createNetworkAttachmentSpec({ containerId }) }),
      networks: [createNetworkAttachment({ network, addresses: ['10.0.9.7/24'] })],
      desiredState: TaskState.RUNNING,
    });
    const status = createTaskStatus({ state: TaskState.RUNNING });
    const addresses = ['10.0.9.7'];
    await this.network.connect(containerId, { networkId: target, networkName: target, addresses });
    this.attached.push({ task, status, containerId });
  }

  async #detach(id: string): Promise<void> {
    const { containerId, task } = must(
      this.attached.find((each) => each.task.id === id),
      'it is attached',
    );
    await this.network.disconnect(containerId, task.networks[0]?.network?.id ?? '');
    this.attached = this.attached.filter((each) => each.task.id !== id);
  }
}
