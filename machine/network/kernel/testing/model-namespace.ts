/** Models one network namespace for tests. It refuses what the kernel would refuse. */
import { must } from '#lib/assert';
import { type NftTable, parseTable, type Target } from '../../sandbox/nft-table.ts';
import {
  emptyState,
  indexAddresses,
  indexNeighbours,
  indexRoutes,
  indexRules,
  indexTunnels,
  type LinkState,
  type SandboxState,
  withoutLinks,
} from '../../sandbox/state.ts';
import type { ObservedSandbox } from '../../sandbox/testing/plans.ts';
import type { NetworkStep } from '../../types.ts';
import { describeBalancer, describeData } from '../describe.ts';
import type {
  LinkChange,
  LinkType,
  NewLink,
  Operation,
  TableChange,
  TableName,
} from '../operations.ts';

interface Table {
  readonly hooks: Map<string, string[]>;
  readonly targets: Map<string, Target>;
  readonly maps: Map<string, { kind: 'map' | 'set'; type: string; elements: Map<string, string> }>;
}

type Entries = Exclude<keyof SandboxState, 'links'>;

let namespaceCount = 0;

export class ModelNamespace {
  readonly id = ++namespaceCount;
  state: SandboxState = emptyState;
  #tables = new Map<string, Table>();

  /** Runs the steps here, whichever namespace they name. */
  run(steps: readonly NetworkStep[]): void {
    for (const operation of steps.flatMap(({ operations }) => operations)) this.apply(operation);
  }

  /** The observed state, with these tables. */
  observed(tables: readonly TableName[]): ObservedSandbox {
    return { state: this.state, tables: tables.map((name) => this.table(name)) };
  }

  table({ family, name }: TableName): NftTable | undefined {
    const table = this.#tables.get(`${family} ${name}`);
    return table && { family, name, ...structuredClone(table) };
  }

  /** The elements of the sets and maps with this name, in any table, as `nft` prints them. */
  elements(set: string): string[] {
    return [...this.#tables.values()]
      .flatMap(({ maps }) => [...(maps.get(set)?.elements ?? [])])
      .map((parts) => parts.filter(Boolean).join(' : '));
  }

  /**
   * Where the balancer for a key of a verdict map sends connections, such as a virtual address or a
   * published port: `ADDRESS` or `ADDRESS . PORT`. Empty if no map has the key.
   */
  backends(key: string): string[] {
    return [...this.#tables.values()].flatMap(({ maps, targets }) =>
      [...maps.values()].flatMap(({ elements }) => {
        const [rule = ''] = targets.get(elements.get(key)?.replace('goto ', '') ?? '')?.rules ?? [];
        const list = / map \{ (.*) \}$/.exec(rule)?.[1]?.split(', ') ?? [];
        return list.map((element) => element.replace(/^\d+ : /, ''));
      }),
    );
  }

  apply(operation: Operation): void {
    const { kind, ...entry } = operation;
    const isDeletion = kind.startsWith('delete-');
    if ('device' in entry && entry.device !== undefined && entry.device !== 'lo' && !isDeletion)
      this.#link(entry.device);
    const change = <T>(field: Entries, index: (list: T[]) => Map<string, T>): void =>
      this.#change(field, index([entry as T]), isDeletion);
    if (operation.kind === 'add-link') this.addLink(operation, operation.type);
    else if (operation.kind === 'set-link') this.#setLink(operation);
    else if (operation.kind === 'delete-link')
      this.state = withoutLinks(this.state, new Set([operation.name]));
    else if (operation.kind === 'write-tables') this.#writeTables(operation.text);
    else if (operation.kind === 'change-tables') this.#changeTables(operation.changes);
    else if (kind.endsWith('-address')) change('addresses', indexAddresses);
    else if (kind.endsWith('-route')) change('routes', indexRoutes);
    else if (kind.endsWith('-neighbour')) change('neighbours', indexNeighbours);
    else if (kind.endsWith('-rule')) change('rules', indexRules);
    else if (kind.endsWith('-tunnel-entry')) {
      // The kernel keeps one destination for each hardware address.
      const old = [...this.state.tunnels].filter(
        ([, each]) => 'hardware' in entry && each.hardware === entry.hardware,
      );
      if (!isDeletion) this.#change('tunnels', new Map(old), true);
      change('tunnels', indexTunnels);
    }
  }

  addLink({ name, mtu = 1_500, hardware }: NewLink, type?: LinkType): void {
    if (this.state.links.has(name)) throw new Error(`the link ${name} exists`);
    const link = { mtu, isUp: false, ...(hardware !== undefined && { hardware }) };
    if (type?.kind === 'vxlan') {
      const { vni, port, local } = type;
      this.#put(name, { ...link, tunnel: { vni, port, local, hardware: hardware ?? '' } });
    } else if (type?.kind === 'macvlan') this.#put(name, { ...link, macvlan: { mode: type.mode } });
    else this.#put(name, link);
  }

  #setLink({ name, isUp, mtu, hardware, master, macvlanMode }: LinkChange): void {
    if (master !== undefined) this.#link(master);
    this.#put(name, {
      ...this.#link(name),
      ...(isUp && { isUp }),
      ...(mtu !== undefined && { mtu }),
      ...(hardware !== undefined && { hardware }),
      ...(master !== undefined && { master }),
      ...(macvlanMode !== undefined && { macvlan: { mode: macvlanMode } }),
    });
  }

  #link(name: string): LinkState {
    return must(this.state.links.get(name), `there is a link ${name}`);
  }

  #put(name: string, link: LinkState): void {
    this.state = { ...this.state, links: new Map(this.state.links).set(name, link) };
  }

  #change(field: Entries, entries: ReadonlyMap<string, unknown>, isDeletion: boolean): void {
    const changed = new Map<string, unknown>(this.state[field]);
    for (const [key, entry] of entries) {
      if (isDeletion) changed.delete(key);
      else changed.set(key, entry);
    }
    this.state = { ...this.state, [field]: changed };
  }

  /** Reads the text of `renderTable`, after it has laid it out as `nft` would list it. */
  #writeTables(text: string): void {
    for (const part of text.split(/^(?=table \S+ \S+ \{$)/m)) {
      const listed = part
        .replaceAll(/^ {2}((?:map|set) \S+ \{) (.*); \}$/gm, '\t$1\n$2\n\t}')
        .replaceAll(/^ {2}(chain|\})/gm, '\t$1');
      const table = parseTable(listed);
      if (table === undefined) continue;
      const { family, name, ...contents } = table;
      this.#tables.set(`${family} ${name}`, contents as Table);
      for (const [, set = '', list = ''] of part.matchAll(
        /^add element \S+ \S+ (\S+) \{ (.*) \}$/gm,
      ))
        for (const [key = '', value = ''] of list.split(', ').map((each) => each.split(' : ')))
          must((contents as Table).maps.get(set), `there is a set ${set}`).elements.set(key, value);
    }
    this.#refuseDangling();
  }

  /** All or nothing, as in the kernel. */
  #changeTables(changes: readonly TableChange[]): void {
    const before = structuredClone(this.#tables);
    try {
      for (const change of changes) this.#changeTable(change);
      this.#refuseDangling();
    } catch (error) {
      this.#tables = before;
      throw error;
    }
  }

  #changeTable(change: TableChange): void {
    const id = `${change.table.family} ${change.table.name}`;
    // The rules of DNS are not modelled, because nothing reads them.
    if (change.kind === 'delete-table' || change.kind === 'redirect-dns') {
      this.#tables.delete(id);
      return;
    }
    const { targets, maps } = must(this.#tables.get(id), `there is a table ${id}`);
    if (change.kind === 'set-balancer')
      targets.set(change.chain, { rules: [describeBalancer(change.balancer)] });
    else if (change.kind === 'delete-chain')
      must(targets.delete(change.chain) || undefined, `there is a chain ${change.chain}`);
    else {
      const { elements } = must(maps.get(change.set), `there is a set ${change.set}`);
      for (const element of change.elements) {
        const [key, value] = [describeData(element.key), describeData(element.value ?? [])];
        if (change.kind === 'delete-elements')
          must(elements.delete(key) || undefined, `there is an element ${key}`);
        else if ((elements.get(key) ?? value) === value) elements.set(key, value);
        else throw new Error(`the element ${key} has another value`);
      }
    }
  }

  /** Fails the transaction when a verdict names a chain that does not exist. */
  #refuseDangling(): void {
    for (const { maps, targets } of this.#tables.values()) {
      for (const value of [...maps.values()].flatMap(({ elements }) => [...elements.values()])) {
        const chain = /^goto (.*)$/.exec(value)?.[1];
        if (chain !== undefined && !targets.has(chain)) throw new Error(`no chain ${chain}`);
      }
    }
  }
}
