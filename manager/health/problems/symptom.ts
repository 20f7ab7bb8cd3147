/** What the judges of this folder find at one moment. `track.ts` makes problems of what lasts. */
import { printable, shortened } from '#lib/text/printable';
import type { Hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import type { AdviceKind, ProblemKind } from '#model/problems/kinds';
import { type Node, Problem, type Service, type Task } from '#proto/gen/swarm';

/** Lets `roots.ts` find the machine or link behind a symptom. Both are ids of nodes. */
interface Places {
  /** For the fault of a machine or link: the nodes whose work may fail because of it. */
  readonly impairs?: readonly string[] | undefined;
  /** The nodes whose fault would explain this symptom, the likeliest first. */
  readonly suspects?: readonly string[] | undefined;
}

export interface Symptom extends Places {
  readonly id: string;
  /** Undefined if nothing can be said now: an open problem then stays open, and no new one begins. */
  readonly problem: Problem | undefined;
  /** How long it must last to be a problem. Planned work gets the time that it needs. */
  readonly patienceMs: number;
  /** Set if clients suffer. After this time it is a problem with its roots, whatever excuses them. */
  readonly deadlineMs?: number | undefined;
  /** How long it stays undecided after its judge has last said so. */
  readonly lingersMs?: number;
  /** Its root is not planned work, and so does not delay it. The root begins with it instead. */
  readonly followsFault?: boolean;
}

/** Longer than the restart of a task or of a daemon, and than the election of a leader. */
export const usualPatienceMs = 15_000;
export const minuteMs = 60_000;
/** No excuse outlasts this while clients suffer. The alert then leaves within two minutes. */
export const outageMs = 75_000;
/** A fault that occurs this often within this time is one problem, also in its pauses. */
export const returnsMin = 3;
export const returnsWithinMs = 10 * minuteMs;

/** How long a fault that has returned after these pauses must stay away. */
export function calmMsAfter(pausesMs: readonly number[]): number {
  return Math.ceil(Math.min(returnsWithinMs, Math.max(minuteMs, 2 * Math.max(...pausesMs))));
}

export type ProblemObject = Pick<Problem, 'objectType' | 'objectName'> &
  Partial<Pick<Problem, 'nodeId' | 'serviceId' | 'stack'>>;

export const theSwarm: ProblemObject = { objectType: 'swarm', objectName: '' };

export function ofNode({ id, description }: Node): ProblemObject {
  return { objectType: 'node', objectName: description?.hostname || id, nodeId: id };
}

export function ofService({ id, spec }: Service): ProblemObject {
  const { annotations } = spec ?? {};
  const objectName = annotations?.name ?? id;
  return { objectType: 'service', objectName, serviceId: id, stack: stackOf(annotations) };
}

/** Such as `task web.1 on w1`. */
export function taskWords(view: ReadTx, { serviceId, slot, nodeId }: Task): string {
  const name = view.service.get(serviceId)?.spec?.annotations?.name ?? serviceId;
  const node = view.node.get(nodeId);
  return `task ${name}.${slot || nodeId}${node ? ` on ${ofNode(node).objectName}` : ''}`;
}

export interface Verdict<Kind = ProblemKind>
  extends Places,
    Pick<Problem, 'severity' | 'cause'>,
    Partial<Pick<Problem, 'calmMs' | 'isCalm' | 'since'>> {
  readonly kind: Kind;
  /** The first one with a command counts, or else the first. */
  readonly hints?: readonly Hint[] | undefined;
  /** The id of the symptom that this one may follow from. It counts only if that one exists. */
  readonly rootId?: string | undefined;
  readonly patienceMs?: number | undefined;
  readonly deadlineMs?: number | undefined;
}

const causeLengthMax = 1_000;

export function problemOf(
  id: string,
  object: ProblemObject,
  verdict: Verdict<ProblemKind | AdviceKind>,
): Problem {
  const { kind, severity, cause, hints = [], rootId = '', calmMs = 0, isCalm = false } = verdict;
  const { since } = verdict;
  const { text = '', command = '' } = hints.find((hint) => hint.command !== '') ?? hints[0] ?? {};
  // A command that is cut or escaped would do something else.
  const isWhole = printable(command) === command;
  const texts = {
    // The refusal of an authority may end with a link.
    cause: printable(shortened(cause, causeLengthMax - 2), causeLengthMax),
    remedy: printable(text),
    command: isWhole ? command : '',
  };
  return Problem.create({ id, kind, severity, rootId, calmMs, isCalm, since, ...object, ...texts });
}

export function symptom(id: string, object: ProblemObject, verdict: Verdict): Symptom {
  const { patienceMs = usualPatienceMs, deadlineMs, impairs, suspects } = verdict;
  return { id, problem: problemOf(id, object, verdict), patienceMs, deadlineMs, impairs, suspects };
}

export function undecided(id: string, lingersMs = 0): Symptom {
  return { id, problem: undefined, patienceMs: 0, lingersMs };
}

/** The ids that are needed outside their judges, mostly as roots. */
export const ids = {
  clash: (subnet: string): string => `address-clash/${subnet}`,
  commit: (stack: string): string => `commit/${stack}`,
  majority: 'majority',
  node: (nodeId: string): string => `node/${nodeId}`,
  primary: (serviceId: string): string => `primary/${serviceId}`,
  tasks: (serviceId: string): string => `tasks/${serviceId}`,
  target: (name: string): string => `backup-target/${name}`,
} as const;
