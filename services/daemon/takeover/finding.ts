/** What a takeover tells the operator about one object, and the JSON form of that. */
import { definedFields } from '#lib/objects';
import type { Harm, Finding as SharedFinding } from '#model/base/finding';

export type ObjectKind =
  'swarm' | 'node' | 'service' | 'network' | 'secret' | 'config' | 'volume' | 'image' | 'container';

/**
 * `Name` is empty for the swarm. With `Refuses`, the object cannot move. Otherwise it moves, but
 * behaves in another way.
 */
export interface Finding extends SharedFinding<ObjectKind> {
  /** The hostname, for a volume, image, container or network of one node. */
  readonly Node?: string;
  /** The id of that node. `convertState` adds it to the findings of an inventory. */
  readonly NodeId?: string;
  /** Whether the object endangers other groups than its own, so that none may move. */
  readonly BlocksAllGroups?: boolean;
  /** A move deletes a volume. Only `--discard-anonymous-volumes` agrees to that. */
  readonly DeletesVolume?: boolean;
  /** `finish` does the harm, not `move`. */
  readonly AtFinish?: boolean;
}

/** A finding in `--format json`, and in the inventory that a node sends. */
export interface FindingJson {
  readonly severity: 'blocks' | 'differs';
  readonly kind: ObjectKind;
  readonly name: string;
  readonly node?: string;
  readonly nodeId?: string;
  readonly blocksAllGroups?: boolean;
  readonly deletesData?: boolean;
  readonly atFinish?: boolean;
  /** Absent if there is none. */
  readonly harm?: Harm;
  readonly problem: string;
  readonly remedy: string;
}

export function isBlocking({ Refuses }: Pick<Finding, 'Refuses'>): boolean {
  return Refuses === true;
}

/** The finding as a line of its own, whose text names the object. */
export function withSubject({ Kind, Name, Node, Text, Remedy, Harm }: Finding): SharedFinding {
  const place = Kind === 'node' || Node === undefined ? '' : `on ${Node}`;
  const subject = [Kind, Name, place].filter(Boolean).join(' ');
  return {
    Kind,
    Name: subject,
    Text: `${subject}: ${Text}`,
    Remedy: Remedy.replace(/\.$/, ''),
    Harm,
  };
}

export function findingJson(finding: Finding): FindingJson {
  return {
    severity: isBlocking(finding) ? 'blocks' : 'differs',
    kind: finding.Kind,
    name: finding.Name,
    ...definedFields({
      node: finding.Node,
      nodeId: finding.NodeId,
      blocksAllGroups: finding.BlocksAllGroups,
      deletesData: finding.DeletesVolume,
      atFinish: finding.AtFinish,
      harm: finding.Harm === 'none' ? undefined : finding.Harm,
    }),
    problem: finding.Text,
    remedy: finding.Remedy,
  };
}

export function findingOf(json: FindingJson): Finding {
  return {
    Kind: json.kind,
    Name: json.name,
    Text: json.problem,
    Remedy: json.remedy,
    Harm: json.harm ?? 'none',
    ...(json.severity === 'blocks' && { Refuses: true }),
    ...definedFields({
      Node: json.node,
      NodeId: json.nodeId,
      BlocksAllGroups: json.blocksAllGroups,
      DeletesVolume: json.deletesData,
      AtFinish: json.atFinish,
    }),
  };
}
