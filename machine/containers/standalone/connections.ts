/**
 * Connects a standalone container to further networks and disconnects it: at once if it is up,
 * otherwise at its next start. The caller must hold the container's lock.
 */
import { ShoalError } from '#lib/errors';
import type { Bridges } from '../../network/bridge/bridges.ts';
import { type NetworksChange, withNetworks } from './next-step.ts';
import { refuseBridgeSettings, withBridges } from './on-bridges.ts';
import type { ContainerReconciler } from './reconciler.ts';
import { defaultBridgeName, type WantedNetwork } from './types.ts';

export class Connections {
  readonly #reconciler: ContainerReconciler;
  readonly #bridges: Pick<Bridges, 'find'>;

  constructor(reconciler: ContainerReconciler, bridges: Pick<Bridges, 'find'>) {
    this.#reconciler = reconciler;
    this.#bridges = bridges;
  }

  async connect(id: string, wanted: WantedNetwork): Promise<void> {
    const record = this.#reconciler.requireRecord(id);
    const { place, name } = record;
    if (place.kind !== 'own') {
      const message = `container ${name} is in network ${place.kind} and cannot join another one`;
      throw new ShoalError('failed_precondition', message);
    }
    const bridge = this.#bridges.find(wanted.target);
    const target = bridge?.name ?? wanted.target;
    const isDefault = target === defaultBridgeName;
    const isThere = isDefault
      ? place.isOnBridge
      : [...place.networks, ...(place.bridges ?? [])].some((each) => each.target === target);
    // As in Docker, a container that is down takes the new settings in place of the old ones.
    if (isThere && record.phase !== 'down') {
      const message = `endpoint with name ${name} already exists in network ${target}`;
      throw new ShoalError('already_exists', message);
    }
    if (isDefault) return this.#add(id, { isOnBridge: true, defaultEndpoint: wanted });
    if (bridge !== undefined) {
      const { bridges = [] } = withBridges({ ...place, networks: [wanted] }, this.#bridges);
      return this.#add(id, { bridges });
    }
    refuseBridgeSettings(wanted);
    if (record.phase === 'up') {
      await this.#reconciler.networking.connect(record, wanted, this.#reconciler.requireNode());
    }
    const others = place.networks.map((each) => (each.target === target ? wanted : each));
    await this.#change(id, { networks: isThere ? others : [...others, wanted] });
  }

  async disconnect(id: string, target: string): Promise<void> {
    const record = this.#reconciler.requireRecord(id);
    const { place, name } = record;
    if (target === defaultBridgeName && place.isOnBridge) {
      return this.#change(id, { isOnBridge: false, defaultEndpoint: {} });
    }
    const bridgeName = this.#bridges.find(target)?.name ?? target;
    const bridges = place.bridges?.filter((wanted) => wanted.target !== bridgeName) ?? [];
    if (bridges.length < (place.bridges?.length ?? 0)) return this.#change(id, { bridges });
    const { networking, node } = this.#reconciler;
    const matches = await networking.disconnect(record, target, node);
    const networks = place.networks.filter((wanted) => !matches(wanted.target));
    if (networks.length === place.networks.length) {
      // Docker has both wordings, and Terraform ignores the error only by its text.
      const network = record.phase === 'down' ? 'the network' : 'network';
      const message = `container ${name} is not connected to ${network} ${target}`;
      throw new ShoalError('failed_precondition', message);
    }
    await this.#change(id, { networks });
  }

  /** Removes a link on the predefined network. */
  async unlink(id: string, alias: string): Promise<void> {
    const { place, name } = this.#reconciler.requireRecord(id);
    const before = place.defaultEndpoint?.links ?? [];
    const links = before.filter((link) => link.alias !== alias);
    if (links.length === before.length) {
      throw new ShoalError('not_found', `container ${name} has no link ${alias}`);
    }
    await this.#change(id, { defaultEndpoint: { ...place.defaultEndpoint, links } });
  }

  /** Applies the container's record to its networks. */
  async apply(id: string): Promise<void> {
    const { node, networking } = this.#reconciler;
    const record = this.#reconciler.requireRecord(id);
    await networking.networksChanged(record, node);
    await networking.updateHosts(record, node);
  }

  /** Takes the change back if the container cannot have it, for example a taken address. */
  async #add(id: string, change: NetworksChange): Promise<void> {
    const { place } = this.#reconciler.requireRecord(id);
    try {
      await this.#change(id, change);
    } catch (error) {
      await this.#reconciler.changeRecord(id, (record) => ({ ...record, place }));
      await this.apply(id);
      throw error;
    }
  }

  async #change(id: string, change: NetworksChange): Promise<void> {
    await this.#reconciler.changeRecord(id, withNetworks(change));
    await this.apply(id);
  }
}
