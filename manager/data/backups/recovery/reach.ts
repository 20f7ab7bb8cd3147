/**
 * Probes the machines of recoverable volumes while their nodes work. A machine that ignores probes
 * then, as behind a firewall, would look dead as soon as its daemon stops.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { isReady } from '#manager/data/volumes/nodes';
import { type MachineProbe, machineAnswers } from '#manager/nodes/dispatcher/machine-answers';
import { type LeaderLoopDeps, wakeOn } from '#manager/state/loop/leader-loop';
import { serviceVolumes } from '#manager/state/places/inventory';
import type { Change, ReadTx } from '#manager/state/store/types';
import { heartbeatSettingMs } from '#model/cluster/heartbeat';
import { recoveryPolicyOf } from '#model/volumes/away';
import type { Node, Service } from '#proto/gen/swarm';
import { never } from '../schedule.ts';

const lookMs = 5_000;
/** The pause after an answer. */
const againMs = 30_000;
/** A dead machine counts as ready for some heartbeats, so it must miss probes for longer. */
const patience = { ms: 30_000, heartbeats: 5 };

export interface LifeProbes extends MachineProbe {
  /** Whether the kernel of the node with this gateway subnet answers through the tunnel. */
  readonly answersInTunnel?: ((gatewaySubnet: string) => Promise<boolean>) | undefined;
}

/** Either way works without a daemon, and a firewall may close one of them. */
export async function showsLife(probes: LifeProbes, node: Node): Promise<boolean> {
  if (await machineAnswers(probes, node)) return true;
  return node.gatewaySubnet !== '' && (await probes.answersInTunnel?.(node.gatewaySubnet)) === true;
}

function asksForRecovery({ spec }: Service): boolean {
  return recoveryPolicyOf(spec) !== undefined;
}

export function nodesWithRecoverableVolumes(view: ReadTx): Set<string> {
  const volumes = view.service.all().some(asksForRecovery) ? serviceVolumes(view) : [];
  return new Set(volumes.filter((it) => asksForRecovery(it.service)).map((it) => it.nodeId));
}

export function concernsRecovery({ table, object }: Change): boolean {
  return table === 'service' && asksForRecovery(object);
}

/** The last result of a node, and since when it has lasted, on the monotonic clock. */
interface Probed {
  readonly answers: boolean;
  readonly sinceMs: number;
}

export class ReachKeeper extends ReconcileLoop {
  readonly #deps: LeaderLoopDeps & LifeProbes;
  /** By the id of a node that is ready. */
  #probed = new Map<string, Probed>();

  constructor(deps: LeaderLoopDeps & LifeProbes) {
    super({ ...deps, subscribe: wakeOn(deps.store, concernsRecovery), round: () => this.#round() });
    this.#deps = deps;
  }

  async #round(): Promise<number> {
    const { store, clock } = this.#deps;
    const ids = [...nodesWithRecoverableVolumes(store.view)];
    const nodes = ids.flatMap((id) => store.view.node.get(id) ?? []).filter(isReady);
    const attend = async (node: Node) => [node.id, await this.#attend(node)] as const;
    this.#probed = new Map(await Promise.all(nodes.map(attend)));
    return store.view.service.all().some(asksForRecovery) ? clock.now() + lookMs : never;
  }

  async #attend(node: Node): Promise<Probed> {
    const { store, clock } = this.#deps;
    const [last, atMs] = [this.#probed.get(node.id), clock.monotonic()];
    if (last?.answers && atMs - last.sinceMs < againMs) return last;
    const answers = await showsLife(this.#deps, node);
    const sinceMs = !answers && last?.answers === false ? last.sinceMs : atMs;
    const heartbeatMs = heartbeatSettingMs(store.view.cluster.all()[0]?.spec);
    const isSure = answers || atMs - sinceMs >= patience.ms + patience.heartbeats * heartbeatMs;
    if (isSure && answers !== node.answersProbes) {
      await store.update((tx) => {
        const current = tx.node.get(node.id);
        if (current !== undefined) tx.update('node', { ...current, answersProbes: answers });
      });
    }
    return { answers, sinceMs };
  }
}
