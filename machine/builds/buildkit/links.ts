/**
 * Lets one target of `docker buildx bake` build on another. The client takes the LLB of the first
 * result and sends it as an input of the second job, so that LLB only has to name the first job.
 */
import { sha256Hex } from '#lib/sha256';
import { createOp, type Definition, Op } from '#proto/gen/buildkit/llb';

const scheme = 'shoal-job://';

export function definitionOf(jobId: string): Definition {
  const source = Op.encode(createOp({ source: { identifier: scheme + jobId } }));
  const digest = `sha256:${sha256Hex(source)}`;
  const last = Op.encode(createOp({ inputs: [{ digest }] }));
  return { operations: [source, last], metadata: { [digest]: {} } };
}

/** Undefined for any other LLB. */
export function jobIdOf({ operations }: Definition): string | undefined {
  const [first] = operations;
  if (first === undefined || operations.length !== 2) return undefined;
  const identifier = Op.decode(first).source?.identifier ?? '';
  return identifier.startsWith(scheme) ? identifier.slice(scheme.length) : undefined;
}
