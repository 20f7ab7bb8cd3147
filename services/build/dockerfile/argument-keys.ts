/**
 * buildah's cache compares `ENV VERSION=$VERSION` before it expands the argument, and would reuse
 * the step with the old value. So such a step gets a suffix that depends on the values: a variable
 * that is not set and expands to nothing.
 */
import { createHash } from 'node:crypto';
import { hasHereDocument } from './parse.ts';
import type { PlannedStage, PlannedStep } from './plan.ts';

/** RUN is missing because buildah compares its arguments. */
const expanding = /^(ADD|COPY|ENV|EXPOSE|LABEL|STOPSIGNAL|USER|VOLUME|WORKDIR)$/;
const keyLength = 12;

/** `text` is the instruction of `step`. */
export function withArgumentKey(text: string, step: PlannedStep, { steps }: PlannedStage): string {
  if (!expanding.test(step.keyword) || hasHereDocument(step)) return text;
  const args = steps.slice(0, steps.indexOf(step)).filter(({ keyword }) => keyword === 'ARG');
  const names = args.flatMap(({ declared }) => declared.map(([name]) => name));
  const used = [...text.matchAll(/\$\{?(\w+)/g)].map(([, name = '']) => name);
  if (!used.some((name) => names.includes(name) || step.variables.has(name))) return text;
  const values = [...names, ...used].map((name) => step.variables.get(name));
  const hash = createHash('sha256').update(
    JSON.stringify([args.map(({ title }) => title), values]),
  );
  const key = `\${_${hash.digest('hex').slice(0, keyLength)}}`;
  const isList = step.words[0]?.startsWith('[') === true && /"\s*\]$/.test(step.title);
  const at = isList ? text.lastIndexOf('"') : text.trimEnd().length;
  return text.slice(0, at) + key + text.slice(at);
}
