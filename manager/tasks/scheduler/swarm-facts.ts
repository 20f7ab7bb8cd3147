/** What filters need to know about the whole swarm. All nodes of a set share one instance. */
import { isPublicAddress } from '#lib/ip/public-address';
import type { ReadTx } from '#manager/state/store/types';
import { noRules, rulesOf } from '#model/images/signatures';
import { publicTrafficOf, tunnelAddressOf, whyPathsAreClosed } from '#model/network/public-traffic';
import { isDown } from '#model/node/basics';
import { refusalOf } from '#model/node/conditions';
import type { SignatureRules } from '#model/settings/types/signatures';
import { type Cluster, type Node, NodeSpecAvailability } from '#proto/gen/swarm';

/** A node that is not ready, and not down either, is one or the other soon. */
function takesTasks(node: Node): boolean {
  const { DRAIN, PAUSE } = NodeSpecAvailability;
  const availability = node.spec?.availability;
  if (availability === DRAIN || availability === PAUSE) return false;
  return !isDown(node) && refusalOf(node) === undefined;
}

export class SwarmFacts {
  /** A Docker Engine would not apply them. */
  signatureRules: SignatureRules = noRules;
  /** For its default user namespace. */
  cluster: Cluster | undefined;
  #encrypts = false;
  /** The nodes that take tasks and can encrypt. */
  readonly #encrypting = new Set<string>();
  /** Those of them that have a public address. */
  readonly #public = new Set<string>();

  static of(view: ReadTx): SwarmFacts {
    const facts = new SwarmFacts();
    facts.setCluster(view.cluster.all()[0]);
    for (const node of view.node.all()) facts.setNode(node);
    return facts;
  }

  setCluster(cluster: Cluster | undefined): void {
    this.cluster = cluster;
    this.signatureRules = rulesOf(cluster);
    this.#encrypts = publicTrafficOf(cluster) === 'encrypted';
  }

  setNode(node: Node): void {
    this.deleteNode(node.id);
    if (!takesTasks(node) || whyPathsAreClosed(node) !== undefined) return;
    this.#encrypting.add(node.id);
    if (isPublicAddress(tunnelAddressOf(node))) this.#public.add(node.id);
  }

  deleteNode(nodeId: string): void {
    this.#encrypting.delete(nodeId);
    this.#public.delete(nodeId);
  }

  /**
   * Whether the node cannot encrypt, and so does not reach a node that can and that takes tasks. A
   * fault that all nodes share cuts off none of them: the swarm would run nothing.
   */
  isCutOff(node: Node): boolean {
    if (!this.#encrypts || this.#encrypting.size === 0 || this.#encrypting.has(node.id))
      return false;
    if (whyPathsAreClosed(node) === undefined) return false;
    const address = tunnelAddressOf(node);
    return address !== '' && (this.#public.size > 0 || isPublicAddress(address));
  }
}
