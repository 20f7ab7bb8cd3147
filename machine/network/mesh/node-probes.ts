/**
 * Probes the other nodes of the cluster through the tunnels: which of them answer, and how large a
 * packet can get there.
 */

import { within } from '#lib/clock';
import { nodeCondition, unchecked } from '#model/node/conditions';
import { type Lack, lossyTunnel, moreNodes } from '#model/reasons/lacks';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import type { NodeFinding } from '#proto/gen/swarm';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import { ByNodes } from './by-nodes.ts';
import { DoubtedNodes } from './doubted-nodes.ts';
import { PathProber, type PathTarget, pathTargets } from './path-prober.ts';
import { describeSilentNodes, type OpenProbe, ProbeTargets, TunnelProber } from './prober.ts';
import { Silences, type SilencesDeps, type SilencesOptions } from './silences.ts';
import { uncheckedPeers, type Verdicts } from './verdicts.ts';

/** Warnings are part of the node's description, and managers refuse a node whose one is too long. */
const nodesNamedMax = 5;
/** The leader waits 10 s for a verification. A path with a small MTU takes 5.5 s to measure. */
const measureWaitMs = 7_500;
const conditionType = 'small-mtu';

export function shortened<T>(warnings: readonly T[], more: (count: number) => T): readonly T[] {
  if (warnings.length <= nodesNamedMax + 1) return warnings;
  return [...warnings.slice(0, nodesNamedMax), more(warnings.length - nodesNamedMax)];
}

export interface NodeProbesDeps extends SilencesDeps {
  readonly openProbe: OpenProbe;
  readonly conditions?: Pick<NodeConditions, 'set'> | undefined;
  /** Called when other nodes are silent than before. */
  onSilentChange(): void;
  /** Called when `pathWarnings` has changed. */
  onPathsChange(): void;
  /** Called when `answering` has grown. */
  onAnsweringChange?(): void;
}

export class NodeProbes {
  readonly #nodeId: string;
  readonly #deps: NodeProbesDeps;
  readonly #tunnels: TunnelProber;
  readonly #silences: Silences;
  readonly #targets: ProbeTargets;
  readonly #doubted = new DoubtedNodes();
  readonly #paths: PathProber;
  readonly #pathTargets = new ByNodes<ReadonlyMap<string, PathTarget>>();

  constructor(options: SilencesOptions, deps: NodeProbesDeps) {
    const { nodeId } = options;
    const { clock, openProbe: open } = deps;
    this.#nodeId = nodeId;
    this.#deps = deps;
    this.#tunnels = new TunnelProber({
      clock,
      open,
      onChange: () => this.#silentChanged(),
      onAnswer: (id) => {
        if (this.#doubted.answered(id)) deps.onAnsweringChange?.();
      },
    });
    this.#silences = new Silences(options, deps);
    this.#targets = new ProbeTargets(nodeId);
    this.#paths = new PathProber({ clock, open, onChange: () => this.#pathsChanged() });
  }

  start(): void {
    this.#tunnels.start();
    this.#paths.start();
  }

  stop(): void {
    this.#tunnels.stop();
    this.#silences.stop();
    this.#paths.stop();
    this.#deps.conditions?.set(conditionType, undefined);
  }

  /** Measures all paths now. Resolves to a line about those that it could not finish in time. */
  async measurePaths(): Promise<readonly string[]> {
    await within(this.#deps.clock, measureWaitMs, this.#paths.measureAll());
    const count = this.#paths.pendingCount;
    return count === 0 ? [] : [`the MTU to ${count} nodes is still being measured: verify again`];
  }

  #silentChanged(): void {
    this.#silences.follow(this.silent);
    this.#doubted.forget((id) => this.silent.has(id));
    this.#deps.onSilentChange();
  }

  #pathsChanged(): void {
    const message = this.pathWarnings.join('. ');
    const condition = nodeCondition({ type: conditionType, summary: 'small MTU', message });
    this.#deps.conditions?.set(conditionType, message === '' ? undefined : condition);
    this.#deps.onPathsChange();
  }

  /** Says whether this node hears from the leader. */
  setConnected(isConnected: boolean): void {
    this.#silences.setConnected(isConnected);
  }

  /** Probes the nodes that the tables name, and no others. */
  setTables(tables: readonly NetworkTable[]): void {
    const targets = this.#targets.next(tables);
    if (targets !== undefined) {
      this.#tunnels.setTargets(targets);
      this.#doubted.forget((id) => !targets.has(id));
    }
    this.#doubted.follow(tables.find(({ gateway }) => gateway)?.nodes ?? []);
  }

  /**
   * Measures the paths to the nodes of tables that are in the kernel. An earlier probe would take the
   * default route, and providers take packets to private addresses for a scan.
   */
  setWritten(tables: readonly NetworkTable[]): void {
    const { nodes = [], mtu } = tables.find(({ gateway }) => gateway) ?? {};
    this.#paths.setTargets(
      this.#pathTargets.get(nodes, mtu, () => pathTargets(tables, this.#nodeId)),
    );
  }

  /** Ids of the nodes that do not answer now. */
  get silent(): ReadonlySet<string> {
    return this.#tunnels.silent;
  }

  /** Ids of the nodes that answer, although the leader does not reach them. */
  get answering(): readonly string[] {
    return this.#doubted.answering;
  }

  /** Paths to other nodes that lose large packets. */
  get pathWarnings(): readonly string[] {
    return shortened(this.#paths.warnings, (count) => moreNodes(count).message);
  }

  /** Those of `pathWarnings` that concern the overlay. */
  pathWarningsOf(overlay: NetworkTable): readonly string[] {
    return shortened(this.#paths.warningsFor(overlay), (count) => moreNodes(count).message);
  }

  /** The nodes that are silent or lose packets. `gateway` is the table of the gateway network. */
  warnings(gateway: NetworkTable | undefined): readonly Lack[] {
    const lossy = gateway?.nodes.filter(({ nodeId }) => this.#tunnels.loss.isLossy(nodeId)) ?? [];
    return [
      ...shortened(describeSilentNodes(this.silent, gateway, this.#nodeId), moreNodes),
      ...shortened(lossy.map(lossyTunnel), moreNodes),
    ];
  }

  unchecked(peers: readonly TableNode[]): readonly NodeFinding[] {
    const awaitedBy = (verdicts: Verdicts): TableNode[] =>
      peers.filter(({ nodeId }) => verdicts.isAwaited(nodeId));
    return [
      ...uncheckedPeers('silent-tunnel', awaitedBy(this.#tunnels.verdicts)),
      ...(this.#tunnels.loss.hasMeasured ? [] : [unchecked('lossy-tunnel')]),
      ...uncheckedPeers(conditionType, awaitedBy(this.#paths.verdicts)),
    ];
  }
}
