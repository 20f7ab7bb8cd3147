/**
 * Makes the findings of an import. Their texts leave out the object's name, so that a report can
 * merge the equal findings of many objects.
 */
import type { Annotations } from '#proto/gen/swarm';
import { refusalOf } from '#proto/model/validate/common';
import type { Finding } from '../finding.ts';

export type Subject = Pick<Finding, 'kind' | 'name'>;

/** An object as Shoal stores it, and what the operator must know about it. */
export interface Converted<T> {
  readonly object: T;
  readonly findings: readonly Finding[];
}

interface Named {
  readonly id: string;
  readonly spec: { readonly annotations: Annotations | undefined } | undefined;
}

export function nameOf({ id, spec }: Named): string {
  return spec?.annotations?.name || id;
}

export function subjectOf(kind: Finding['kind'], object: Named): Subject {
  return { kind, name: nameOf(object) };
}

export function blocks(subject: Subject, problem: string, remedy: string): Finding {
  return { severity: 'blocks', ...subject, problem, remedy };
}

export function differs(subject: Subject, problem: string, remedy: string): Finding {
  return { severity: 'differs', ...subject, problem, remedy };
}

/** Returns a blocking finding for each of Shoal's checks that throws. */
export function refusals(
  subject: Subject,
  remedy: string,
  checks: readonly (() => unknown)[],
): Finding[] {
  return checks
    .flatMap((check) => [...refusalOf(check)])
    .map((error) => refusedWith(subject, error, remedy));
}

export function refusedWith(subject: Subject, { message }: Error, remedy: string): Finding {
  return blocks(subject, `Shoal refuses it: ${message}`, remedy);
}
