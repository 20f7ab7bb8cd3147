/**
 * Verifies nftables tables whose rules each version of `nft` prints in its own way. Rules are
 * compared with what it printed right after they were written, and elements with the desired ones.
 */
import { ShoalError } from '#lib/errors';
import type { Part } from './desired.ts';
import { describeChange, type NftTable, parseTable } from './nft-table.ts';

export class PrintedTables {
  /** Without elements. */
  readonly #printed = new Map<string, string>();

  /** `texts` are the part's tables, listed after they were replaced. Throws `unavailable`. */
  record(part: Part, texts: readonly string[]): void {
    for (const [index, table] of (part.tables ?? []).entries()) {
      const text = texts[index] ?? '';
      if (text === '') {
        const message = `table ${table.name} was removed right after it was written`;
        throw new ShoalError('unavailable', `${message}; writing it again`);
      }
      this.#printed.set(keyOf(part, table), withoutElements(text));
    }
  }

  /** `texts` are the part's tables as they are now. */
  faults(part: Part, texts: readonly string[]): string[] {
    return (part.tables ?? []).flatMap((table, index) => {
      const text = texts[index] ?? '';
      if (text === '') return describeChange(undefined, table);
      if (withoutElements(text) !== this.#printed.get(keyOf(part, table))) {
        return [`wrong nft table ${table.family} ${table.name}`];
      }
      const maps = new Map([...table.maps, ...(parseTable(text)?.maps ?? [])]);
      return describeChange({ ...table, maps }, table);
    });
  }
}

/** The table's text without the elements of its sets and maps, which change often. */
function withoutElements(table: string): string {
  return table.replaceAll(/\n\s*elements = \{[^}]*\}/g, '');
}

function keyOf({ namespace = '' }: Part, { family, name }: NftTable): string {
  return `${namespace} ${family} ${name}`;
}
