/** What the judges of this folder find at one moment. `track.ts` makes problems of what lasts. */
import { printable, shortened } from '#lib/text/printable';
import type { Hint } from '#manager/explain/finding';
import { type Node, Problem, type Service } from '#proto/gen/swarm';
import { stackOf } from '#proto/model/access/roles';

export interface Symptom {
  readonly id: string;
  /** Undefined if nothing can be said now: an open problem then stays open, and no new one begins. */
  readonly problem: Problem | undefined;
  /** How long it must last to be a problem. Planned work gets the time that it needs. */
  readonly patienceMs: number;
}

/** Longer than the restart of a task or of a daemon, and than the election of a leader. */
export const usualPatienceMs = 15_000;
export const minuteMs = 60_000;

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

export interface Verdict extends Pick<Problem, 'kind' | 'severity' | 'cause'> {
  /** The first one with a command counts, or else the first. */
  readonly hints?: readonly Hint[] | undefined;
  /** The id of the symptom that this one may follow from. It counts only if that one exists. */
  readonly rootId?: string | undefined;
  readonly patienceMs?: number | undefined;
}

const causeLengthMax = 1_000;

export function problemOf(id: string, object: ProblemObject, verdict: Verdict): Problem {
  const { kind, severity, cause, hints = [], rootId = '' } = verdict;
  const { text = '', command = '' } = hints.find((hint) => hint.command !== '') ?? hints[0] ?? {};
  // A command that is cut or escaped would do something else.
  const isWhole = printable(command) === command;
  const texts = {
    // The refusal of an authority may end with a link.
    cause: printable(shortened(cause, causeLengthMax - 2), causeLengthMax),
    remedy: printable(text),
    command: isWhole ? command : '',
  };
  return Problem.create({ id, kind, severity, rootId, ...object, ...texts });
}

export function symptom(id: string, object: ProblemObject, verdict: Verdict): Symptom {
  const { patienceMs = usualPatienceMs } = verdict;
  return { id, problem: problemOf(id, object, verdict), patienceMs };
}

export function undecided(id: string): Symptom {
  return { id, problem: undefined, patienceMs: 0 };
}

/** The ids that other judges name as roots. */
export const ids = {
  node: (nodeId: string): string => `node/${nodeId}`,
  tasks: (serviceId: string): string => `tasks/${serviceId}`,
  target: (name: string): string => `backup-target/${name}`,
} as const;
