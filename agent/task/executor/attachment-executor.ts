/**
 * Carries out tasks of runtime `attachment`. Each connects a container to one more network until
 * the task is to stop. The container belongs to another task and runs already, or it is a
 * standalone one, which has its networks before it runs and as long as it is up.
 */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Presence } from '#machine/containers/standalone/presence';
import type { ContainerNetwork } from '#machine/network/attachment/container-networking';
import type { ContainerNetworks } from '#machine/network/container-networks';
import type { ContainerLink } from '#machine/network/table-source';
import type { ContainerInfo, Runtime } from '#machine/runtime/types';
import { taskName } from '#model/base/task-name';
import { networkName } from '#model/network/network';
import { type PortConfig, type Task, TaskState } from '#proto/gen/swarm';
import type { ContainerView } from '../next-step.ts';
import type { TaskExecutor, WatchOutcome } from '../types.ts';

export type AttachmentNetwork = Pick<ContainerNetworks, 'connect' | 'disconnect' | 'isConnected'>;

export interface AttachmentExecutorDeps {
  /** Absent if every container belongs to a task. */
  readonly standalone?: Pick<Presence, 'knows' | 'isUp' | 'whenDown'> | undefined;
  readonly runtime: Pick<Runtime, 'containers'>;
  readonly network: AttachmentNetwork;
}

type Connectable = Pick<ContainerInfo, 'id' | 'state' | 'pid'>;

export function isAttachment({ spec }: Task): boolean {
  return spec?.attachment !== undefined;
}

export class AttachmentExecutor implements TaskExecutor {
  readonly #deps: AttachmentExecutorDeps;
  /** Tasks that were prepared and not started, as far as this run of the agent knows. */
  readonly #prepared = new Set<string>();
  /** The task that holds each connection. The former one may be cleaned up after its successor. */
  readonly #holders = new Map<string, string>();
  readonly #mutex = new KeyedMutex();

  constructor(deps: AttachmentExecutorDeps) {
    this.#deps = deps;
  }

  containerId(task: Task): string {
    return must(task.spec?.attachment, 'an attachment names its container').containerId;
  }

  /**
   * Describes the connection as if it were a container: `created` means that the container does not
   * have its network yet.
   */
  async inspect(task: Task, observed: TaskState, shouldRun: boolean): Promise<ContainerView> {
    if (!shouldRun && !this.holdsNetwork(task)) {
      // Remove a connection that an earlier run may have left, instead of taking it over.
      await this.#disconnect(task);
      // The container may stay after its end, but nothing of it belongs to this task.
      return { kind: this.#prepared.has(task.id) ? 'created' : 'absent' };
    }
    const info = await this.#find(task);
    if (info === undefined) return { kind: 'absent' };
    if (!this.#canConnect(info)) return { kind: 'exited', code: 0, oomKilled: false };
    if (this.holdsNetwork(task)) return { kind: 'running', pid: info.pid };
    // Task and container continued while the agent was away: take over the network as it is.
    if (shouldRun && observed >= TaskState.RUNNING) {
      await this.#connect(task);
      return { kind: 'running', pid: info.pid };
    }
    const isPrepared = this.#prepared.has(task.id) || (shouldRun && observed >= TaskState.READY);
    return { kind: isPrepared ? 'created' : 'absent' };
  }

  /** The networks of a build belong to a standalone container that the runtime does not have. */
  async #find(task: Task): Promise<Connectable | undefined> {
    const { runtime, standalone } = this.#deps;
    const id = this.containerId(task);
    const info = await runtime.containers.inspect(id);
    return info ?? (standalone?.isUp(id) === true ? { id, state: 'created', pid: 0 } : undefined);
  }

  /** Whether the container can have networks now. */
  #canConnect({ id, state }: Connectable): boolean {
    const { standalone } = this.#deps;
    if (standalone?.knows(id) === true) return standalone.isUp(id);
    return state === 'running' || state === 'paused';
  }

  async prepare(task: Task): Promise<void> {
    await this.#requireRunning(task);
    this.#prepared.add(task.id);
  }

  async start(task: Task): Promise<{ pid: number }> {
    const { pid } = await this.#requireRunning(task);
    await this.#connect(task);
    return { pid };
  }

  hasStartCheck(): boolean {
    return false;
  }

  /** Watches until the container ends, because its networks end with it. */
  async watch(task: Task, _starting: unknown, signal: AbortSignal): Promise<WatchOutcome> {
    const { runtime, standalone } = this.#deps;
    const id = this.containerId(task);
    if (standalone?.knows(id) === true) await standalone.whenDown(id, signal);
    else await runtime.containers.wait(id, signal);
    return { kind: 'ended' };
  }

  async shutdown(task: Task): Promise<undefined> {
    await this.#disconnect(task);
  }

  holdsNetwork(task: Task): boolean {
    const isConnected = this.#deps.network.isConnected(
      this.containerId(task),
      attachedNetwork(task).networkId,
    );
    return isConnected && !this.#isReplaced(task);
  }

  /** Whether another attachment holds the connection, or is about to. */
  #isReplaced(task: Task): boolean {
    return (this.#holders.get(keyOf(task)) ?? task.id) !== task.id;
  }

  hostPorts(): readonly PortConfig[] {
    return [];
  }

  async release(task: Task): Promise<void> {
    await this.#disconnect(task);
  }

  async remove(task: Task): Promise<void> {
    await this.#disconnect(task);
    this.#prepared.delete(task.id);
  }

  #connect(task: Task): Promise<void> {
    const { network } = this.#deps;
    return this.#mutex.run(keyOf(task), async () => {
      const attached = attachedNetwork(task);
      // Managers attach a network again only after the former attachment and its address are
      // released.
      if (this.#isReplaced(task)) {
        await network.disconnect(this.containerId(task), attached.networkId);
      }
      this.#holders.set(keyOf(task), task.id);
      await network.connect(this.containerId(task), attached);
    });
  }

  #disconnect(task: Task): Promise<void> {
    return this.#mutex.run(keyOf(task), async () => {
      if (this.#isReplaced(task)) return;
      await this.#deps.network.disconnect(this.containerId(task), attachedNetwork(task).networkId);
      this.#holders.delete(keyOf(task));
    });
  }

  async #requireRunning(task: Task): Promise<{ readonly pid: number }> {
    const info = await this.#find(task);
    if (info !== undefined && this.#canConnect(info)) return info;
    const message = `container ${taskName(task)} is not running: start its task first`;
    throw new ShoalError('failed_precondition', message);
  }
}

/** The one network of the attachment. */
function attachedNetwork({ id, networks }: Task): ContainerNetwork {
  const [attachment] = networks;
  const network = must(attachment?.network, `attachment ${id} comes with its network`);
  const addresses = (attachment?.addresses ?? []).map((address) => address.split('/')[0] ?? '');
  return { networkId: network.id, networkName: networkName(network), addresses };
}

function keyOf(task: Task): string {
  const { containerId, networkId } = connectionOf(task);
  return `${networkId} ${containerId}`;
}

/** The container and the network that the attachment connects. */
export function connectionOf(task: Task): ContainerLink {
  const containerId = must(task.spec?.attachment, 'an attachment names its container').containerId;
  return { containerId, networkId: attachedNetwork(task).networkId };
}
