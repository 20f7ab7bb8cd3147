/** Reads durations, sizes and file modes. */
import { dayUnits, parseDurationWith } from '#lib/text/duration';
import { parseBytes, parseCpus } from '#lib/text/units';
import { integer, parsed, type Reader, text } from '../document/readers.ts';

export const duration = parsed((given) => parseDurationWith(given, dayUnits));
export const bytes = parsed(parseBytes);
export const cpus = parsed(parseCpus);

/** A limit of memory. Compose has -1 for no limit, which is 0 in a service. */
export const memoryLimit: Reader<number> = (node) => (text(node) === '-1' ? 0 : bytes(node));

/** A limit of processes, with the same meaning of -1. */
export const pidsLimit: Reader<number> = (node) => Math.max(integer(node), 0);

/** A mode in quotes or from a variable is octal. Otherwise it is a number, in which 0440 is octal. */
export const fileMode: Reader<number> = (node) =>
  node.isQuoted === true && /^[0-7]{1,5}$/.test(text(node))
    ? Number.parseInt(text(node), 8)
    : integer({ ...node, isQuoted: false });
