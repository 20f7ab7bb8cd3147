/**
 * Makes the findings of an import. Their texts leave out the object's name, so that a report can
 * merge the equal findings of many objects.
 */

import type { Harm } from '#model/base/finding';
import { refusalOf } from '#model/base/validate';
import type { Annotations } from '#proto/gen/swarm';
import type { Finding, ObjectKind } from './finding.ts';

export interface Subject {
  readonly kind: ObjectKind;
  readonly name: string;
}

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

export function subjectOf(kind: ObjectKind, object: Named): Subject {
  return { kind, name: nameOf(object) };
}

export function blocks(subject: Subject, problem: string, remedy: string): Finding {
  return { ...differs(subject, problem, remedy), Refuses: true };
}

/** With harm, `move` needs the operator's consent. */
export function differs(
  { kind, name }: Subject,
  problem: string,
  remedy: string,
  harm: Harm = 'none',
): Finding {
  return { Kind: kind, Name: name, Text: problem, Remedy: remedy, Harm: harm };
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
