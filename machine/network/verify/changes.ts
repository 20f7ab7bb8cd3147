/** Judges the output of `ip monitor` and `nft monitor`: what may it mean for our networks? Pure. */

/**
 * `broken`: something is gone that we do not delete while we need it, such as a table or a tunnel.
 * `deleted`: an entry of ours is gone, perhaps by a write of our own. `other`: any other change.
 */
export type Change = 'broken' | 'deleted' | 'other';

const worstFirst: readonly Change[] = ['broken', 'deleted', 'other'];

function worstOf(changes: readonly (Change | undefined)[]): Change | undefined {
  return worstFirst.find((change) => changes.includes(change));
}

/** A link's line: whether it was deleted, its name, and its flags. */
const linkLine = /^(Deleted )?\d+: ([^:@\s]+)(?:@\S+)?: <([^>]*)>/;
const lastingLink = /^(?:vx\d+|up0|upl|shoal-wg)$/;
/** Our entries in the node's namespace. `ip` mixes up the devices of routes across namespaces. */
const ownOnNode = /169\.254\.|fd73:686f:616c:|\b(?:up0|shoal-wg|br-[\da-f]{12})\b/;

/**
 * For `ip -oneline monitor … all-nsid`. `sandboxIds` are the ids of our namespaces; lines about
 * other namespaces than these and the node's do not count.
 */
export function judgeIpOutput(text: string, sandboxIds: ReadonlySet<number>): Change | undefined {
  return worstOf(
    text.split('\n').map((line): Change | undefined => {
      const [, id = 'current', event = ''] = /^(?:\[nsid (\w+)\])?(.*)$/.exec(line) ?? [];
      const isOnNode = id === 'current';
      if (event === '' || !(isOnNode || sandboxIds.has(Number(id)))) return undefined;
      const [, deleted, name = '', flags] = linkLine.exec(event) ?? [];
      const isLost = event.startsWith('Deleted ') || flags?.split(',').includes('UP') === false;
      if (!isLost || (isOnNode && !ownOnNode.test(event))) return isOnNode ? 'other' : undefined;
      return deleted !== undefined && lastingLink.test(name) ? 'broken' : 'deleted';
    }),
  );
}

/** For `nft monitor`. On the node, only the tables whose names begin with `shoal` are ours. */
export function judgeNftOutput(text: string, isOnNode: boolean): Change | undefined {
  /** Whether each table exists after its last line. We replace a table by deleting and adding it. */
  const tables = new Map<string, boolean>();
  const changes = text.split('\n').map((line): Change | undefined => {
    const [, verb, kind, family, table] = /^(\w+) (\w+) (\w+) (\S+)/.exec(line) ?? [];
    // `nft` also says so when it has lost events.
    if (table === undefined) return line.startsWith('# ERROR') ? 'deleted' : undefined;
    if (isOnNode && !table.startsWith('shoal')) return undefined;
    if (kind !== 'table') return verb === 'delete' ? 'deleted' : 'other';
    tables.set(`${family} ${table}`, verb !== 'delete');
    return undefined;
  });
  return [...tables.values()].includes(false) ? 'broken' : worstOf(changes);
}
