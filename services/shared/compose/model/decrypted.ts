/** Finds the variables of a service whose values stem from an encrypted file. */
import { DecryptedNames } from '../document/decrypted.ts';
import { entryOf, type Node } from '../document/node.ts';
import { pairNodes } from '../document/readers.ts';
import type { Environment } from './environment.ts';

function isDecrypted(name: string, { value, decrypted = [], source }: Node): boolean {
  // A variable without a value takes the user's.
  if (typeof value !== 'string' || value === '') return source.isDecrypted?.(name) === true;
  return decrypted.length > 0 || source.wasEncrypted?.(source.file, value) === true;
}

export class DecryptedEnvironment {
  /** Give it each env file of the service. */
  readonly ofFiles: DecryptedNames;
  readonly #own: ReadonlyMap<string, boolean>;

  /** `environment` is what the service sets itself. Its env files can use that. */
  constructor(service: Node, environment: Environment) {
    const { source } = service;
    const node = entryOf(service, 'environment');
    const items = node === undefined ? [] : [...pairNodes(node)];
    this.#own = new Map(items.map(([name, item]) => [name, isDecrypted(name, item)]));
    const ownValue = (name: string) => (this.#own.has(name) && environment[name]) || undefined;
    this.ofFiles = new DecryptedNames({
      wasEncrypted: source.wasEncrypted,
      variable: (name) => source.variable(name) ?? ownValue(name),
      isDecrypted: (name) =>
        (source.variable(name) === undefined ? this.#own.get(name) : source.isDecrypted?.(name)) ===
        true,
    });
  }

  /** An empty value is no secret. */
  namesIn(complete: Environment): string[] {
    return Object.keys(complete).filter(
      (name) => complete[name] && (this.#own.get(name) ?? this.ofFiles.has(name)),
    );
  }
}
