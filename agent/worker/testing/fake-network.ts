/** A network in memory for the agent's tests. It tracks who has an address, and can refuse. */
import { ShoalError } from '#lib/errors';
import type {
  ContainerNetwork,
  ContainerNetworking,
} from '#machine/network/attachment/container-networking';
import type { TaskAttachment } from '#machine/network/attachment/task-attachment';
import type { Reach } from '#machine/network/types';
import type { AttachmentNetwork } from '../../task/executor/attachment-executor.ts';
import type { TaskNetwork } from '../../task/executor/executor.ts';

export class FakeNetwork implements TaskNetwork, AttachmentNetwork {
  readonly attached = new Map<string, TaskAttachment>();
  /** `NETWORK CONTAINER` of each additional connection in the kernel. */
  readonly connected = new Set<string>();
  /** The connections that this run of the agent knows. */
  readonly #known = new Set<string>();
  /** The reach of each container for which it was set, by container id. */
  readonly reaches = new Map<string, Reach>();
  /** While set, `attach` fails with this error. */
  refusal: ShoalError | undefined;
  #next = 2;

  async attach(containerId: string, place: ContainerNetworking): Promise<TaskAttachment> {
    if (this.refusal !== undefined) throw this.refusal;
    const known = this.attached.get(containerId);
    if (known !== undefined) return known;
    const attachment = {
      containerId,
      netnsPath: `/run/netns/${containerId.slice(0, 12)}`,
      address: { v4: `10.240.0.${this.#next++}` },
      device: 'eth0',
      ports: [],
      networking: place,
    };
    this.attached.set(containerId, attachment);
    return attachment;
  }

  async publish(
    containerId: string,
    _name: string,
    requests: Parameters<TaskNetwork['publish']>[2],
  ): Promise<TaskAttachment['ports']> {
    const known = this.attached.get(containerId);
    if (known !== undefined) this.attached.set(containerId, { ...known, ports: requests });
    return requests;
  }

  started(): void {}

  async setReach(containerId: string, reach: Reach): Promise<void> {
    this.reaches.set(containerId, reach);
  }

  async waitForDrain(): Promise<void> {}

  hasOtherBackends = (): boolean => false;

  async detach(containerId: string): Promise<void> {
    this.attached.delete(containerId);
    for (const link of [...this.connected]) {
      if (link.endsWith(` ${containerId}`)) this.#forget(link);
    }
  }

  async connect(containerId: string, { networkId }: ContainerNetwork): Promise<void> {
    if (this.refusal !== undefined) throw this.refusal;
    if (!this.attached.has(containerId)) throw new ShoalError('unavailable', 'no place yet');
    this.connected.add(`${networkId} ${containerId}`);
    this.#known.add(`${networkId} ${containerId}`);
  }

  async disconnect(containerId: string, networkId: string): Promise<void> {
    this.#forget(`${networkId} ${containerId}`);
  }

  isConnected(containerId: string, networkId: string): boolean {
    return this.#known.has(`${networkId} ${containerId}`);
  }

  /** The agent is gone; the state in the kernel stays. */
  crash(): void {
    this.#known.clear();
  }

  /** The machine loses power: the state in the kernel is gone, too. */
  powerOff(): void {
    this.crash();
    this.attached.clear();
    this.connected.clear();
  }

  #forget(link: string): void {
    this.connected.delete(link);
    this.#known.delete(link);
  }

  find(containerId: string): TaskAttachment | undefined {
    return this.attached.get(containerId);
  }

  has(containerId: string): boolean {
    return this.attached.has(containerId);
  }
}
