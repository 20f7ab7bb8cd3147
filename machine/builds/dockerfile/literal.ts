/** Writes the lines that buildah gets, in forms that it takes literally. */
import { sha256Hex } from '#lib/sha256';

const hashLength = 32;

export function hashOf(...parts: readonly unknown[]): string {
  return sha256Hex(JSON.stringify(parts)).slice(0, hashLength);
}

/** Keeps buildah from expanding variables and removing quotes. */
function escaped(text: string): string {
  return text.replaceAll(/["'$\\]/g, '\\$&');
}

/** Whether buildah would take the path for a pattern, or get other bytes than the file has. */
export function isOddPath(path: string): boolean {
  return /[[*?\\\ufffd]/.test(path);
}

export interface CopyLine {
  /** An image, a stage or the build's own directory. Undefined for an ADD from the context. */
  readonly from: string | undefined;
  /** Absolute paths, none of them odd. */
  readonly paths: readonly string[];
  readonly destination: string;
  /** Empty to keep the owners. */
  readonly owner: string;
  readonly mode: number | undefined;
  /** A line with another generation has another result in the cache. */
  readonly generation?: string | undefined;
}

export function copyText({ from, paths, destination, owner, mode, generation }: CopyLine): string {
  const flags = [
    ...(owner === '' ? [] : [`--chown=${owner}`]),
    ...(mode === undefined ? [] : [`--chmod=${mode.toString(8)}`]),
  ];
  // The cache of older versions ignores the flags, but compares this variable, which is not set.
  const compared = generation === undefined ? flags : [...flags, generation];
  const key = compared.length === 0 ? '' : `\${_${hashOf(compared)}}`;
  // Newer versions would look for here-documents.
  const list = JSON.stringify([...paths.map(escaped), escaped(destination) + key]).replaceAll(
    '<',
    '\\u003c',
  );
  return [from === undefined ? 'ADD' : `COPY --from=${from}`, ...flags, list].join(' ');
}

/** buildah resolves the name with the image's /etc/passwd. */
export function userText(user: string): string {
  return `USER ${user || '0'}`;
}

/** The options have no `$`, commas, quotes or backslashes. Spaces need quotes around them. */
export function mountText(options: readonly string[]): string {
  const text = options.join(',');
  return /^[!-~]*$/.test(text) ? `--mount=${text}` : `--mount="${text}"`;
}
