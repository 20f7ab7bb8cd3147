/** What the reader has to say about files that it accepts. No finding quotes a value. */
import { shortened } from '#lib/text/printable';

/** A key in a Compose file, or a variable in an env file. */
export interface Place {
  readonly file: string;
  readonly line: number;
  readonly key: string;
}

export interface Findings {
  readonly warnings: Set<string>;
  /** Warnings with the places that they hold for, by file and text. */
  readonly remarks: Map<string, Remark>;
  /** Names of options that have no effect in a swarm. */
  readonly ignored: Set<string>;
  /** Names of variables that are used without a default and have no value. */
  readonly unset: Set<string>;
  /** Those of `unset` that stand in a value which a later file has removed or replaced. */
  readonly overridden: Set<string>;
  /** Names of variables that have the content of a secret, or a part of it. */
  readonly inSecrets: Set<string>;
}

interface Remark {
  readonly text: string;
  /** By line and key. */
  readonly places: Map<string, Place>;
}

/** Where a value of a Compose file stands. */
interface Located {
  readonly source: Findings & Pick<Place, 'file'>;
  readonly line: number;
  readonly path: string;
}

export function noFindings(): Findings {
  return {
    warnings: new Set(),
    remarks: new Map(),
    ignored: new Set(),
    unset: new Set(),
    overridden: new Set(),
    inSecrets: new Set(),
  };
}

/** Adds a warning. `text` continues a sentence whose subject is the key. */
export function remark({ remarks }: Pick<Findings, 'remarks'>, place: Place, text: string): void {
  const id = `${place.file} ${text}`;
  const { places } = remarks.get(id) ?? { places: new Map<string, Place>() };
  const key = shortened(place.key, 200);
  remarks.set(id, { text, places: places.set(`${place.line} ${key}`, { ...place, key }) });
}

export function warnAt({ source, line, path }: Located, text: string): void {
  remark(source, { file: source.file, line, key: path }, text);
}

/** Warns that a value has no effect. Returns undefined, which a reader takes for an absent key. */
export function ignore(node: Located, reason: string): undefined {
  warnAt(node, `is ignored: ${reason}`);
  return undefined;
}

/** Gives the text once for all its places in a file. */
function remarkText({ text, places }: Remark): string {
  const [first, ...others] = places.values();
  const warning = `${first?.file}, line ${first?.line}: ${first?.key} ${text}`;
  if (others.length === 0) return warning;
  const list = others.map(({ key, line }) => `${key} (line ${line})`);
  return `${warning}\n  The same holds for ${list.join(', ')}`;
}

/** Returns all findings as texts, except the unset variables. */
export function warningsOf({ ignored, warnings, remarks }: Findings): string[] {
  const texts = [...warnings, ...[...remarks.values()].map(remarkText)];
  if (ignored.size === 0) return texts;
  return [`Ignoring unsupported options: ${[...ignored].sort().join(', ')}`, ...texts];
}
