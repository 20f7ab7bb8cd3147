/** What a takeover tells the operator about one object. */

export interface Finding {
  /** `blocks`: the object cannot move. `differs`: it moves, but behaves in another way. */
  readonly severity: 'blocks' | 'differs';
  readonly kind:
    | 'swarm'
    | 'node'
    | 'service'
    | 'network'
    | 'secret'
    | 'config'
    | 'volume'
    | 'image'
    | 'container';
  /** The name that the operator knows; empty for the swarm. */
  readonly name: string;
  /** The hostname, for a volume, image, container or network of one node. */
  readonly node?: string;
  /** The id of that node. `convertState` adds it to the findings of an inventory. */
  readonly nodeId?: string;
  /** Whether the object endangers other groups than its own, so that none may move. */
  readonly blocksAllGroups?: boolean;
  /** Whether a move deletes data, and so needs the operator's consent. */
  readonly deletesData?: boolean;
  readonly problem: string;
  readonly remedy: string;
}
