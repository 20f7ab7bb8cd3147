/** The real kernel. Only whole nftables tables need a program; all else is a system call. */

import { readdirSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import {
  createNamespace,
  deleteNamespace,
  inNamespace,
  readSysctl,
  writeSysctls,
} from '#lib/linux/namespaces';
import { type ErrnoName, isErrno, SystemError } from '#lib/linux/native';
import { withNetlink } from '#lib/linux/netlink';
import { openSocket, type SocketAddress } from '#lib/linux/sockets';
import { withUserNamespace } from '#lib/linux/user-namespaces';
import { type CommandResult, type RunCommand, requireFinished } from '#lib/process/command';
import { idRowOf } from '#model/userns/ids';
import { Batches } from './batches.ts';
import { changeConnections } from './connections.ts';
import { describeOperation } from './describe.ts';
import { checkFlows, deleteFlows, deleteUdpFlows } from './flows.ts';
import type { Kernel } from './kernel.ts';
import type { NamespaceName, Snapshot } from './objects.ts';
import {
  isRouting,
  type NewLink,
  type Operation,
  type RoutingOperation,
  type TableChange,
  type TableName,
} from './operations.ts';
import { readNamespace } from './read.ts';
import { deleteLinks, type Refusal, sendRouting } from './routing.ts';
import { encodeChainQuery, encodeTableQuery, encodeTransaction } from './table-messages.ts';
import { createWatch, type Watch } from './watch.ts';

/** Runs of `nft` at the same time. More would only wait for the same kernel lock. */
const processesMax = 8;
/** An error quotes so much of its operation. A change of a set can have thousands of elements. */
const quotedCharsMax = 200;
/** These errors say nothing about the operation: a later attempt may succeed. */
const transientErrors: readonly ErrnoName[] = [
  'EMFILE',
  'ENFILE',
  'ENOMEM',
  'ENOBUFS',
  'EAGAIN',
  'EINTR',
];

export interface KernelOptions {
  /** Directory of the named network namespaces. */
  readonly netnsDirectory: string;
}

export interface OpenKernelDeps {
  readonly run: RunCommand;
  /** Without it, `end-connections` sends its packets only once. */
  readonly clock?: Clock;
}

export function openKernel(options: KernelOptions, deps: OpenKernelDeps): Kernel {
  return new LinuxKernel(options.netnsDirectory, deps);
}

class LinuxKernel implements Kernel {
  readonly watch: Watch;
  readonly #directory: string;
  readonly #run: RunCommand;
  readonly #clock: Clock | undefined;
  readonly #limiter = new Limiter(processesMax);
  /** By the path of a namespace, which is empty for the node's. Both cost as much for one as for many. */
  readonly #links = new Batches((path, names: readonly string[]) =>
    deleteLinks(path || undefined, names),
  );
  readonly #flows = new Batches((path, all: readonly string[]) =>
    deleteFlows(path || undefined, all),
  );

  constructor(directory: string, { run, clock }: OpenKernelDeps) {
    this.#directory = directory;
    this.#run = run;
    this.#clock = clock;
    this.watch = createWatch(directory);
  }

  openSocket(namespace: NamespaceName, address: SocketAddress): number {
    return openSocket(this.#pathOf(namespace), address);
  }

  read(namespace: NamespaceName): Promise<Snapshot | undefined> {
    return readNamespace(this.#pathOf(namespace));
  }

  async listNamespaces(prefix: string): Promise<ReadonlySet<string>> {
    // The directory is created with the first namespace.
    const names = await unlessMissing('the network namespaces', () => readdir(this.#directory));
    return new Set(names?.filter((name) => name.startsWith(prefix)));
  }

  async namespaceId(name: string): Promise<number | undefined> {
    const path = `${this.#directory}/${name}`;
    return (await unlessMissing(`namespace ${name}`, () => stat(path)))?.ino;
  }

  readSysctl(namespace: NamespaceName, key: string): Promise<string | undefined> {
    return unlessMissing(key, async () => readSysctl(this.#pathOf(namespace), key));
  }

  async listTable(namespace: NamespaceName, table: TableName): Promise<string> {
    const { family, name } = table;
    const path = this.#pathOf(namespace);
    const result = await this.#nft(path, ['list', 'table', family, name], '');
    if (result.code === 0) return result.stdout;
    // The exit code is the same for a missing table and for any other failure.
    if (await lacksTable(path, table)) return '';
    const message = `nft table ${family} ${name} cannot be read now: ${complaintOf(result)}`;
    throw new ShoalError('unavailable', message);
  }

  async apply(namespace: NamespaceName, operations: readonly Operation[]): Promise<void> {
    for (const group of groupOperations(operations)) {
      const refusal = await this.#applyGroup(namespace, group).catch((error: unknown) => ({
        operation: group[0],
        error,
      }));
      if (refusal !== undefined) throw refusalError(namespace, refusal);
    }
  }

  #pathOf(namespace: NamespaceName): string | undefined {
    return namespace === undefined ? undefined : `${this.#directory}/${namespace}`;
  }

  async #applyGroup(namespace: NamespaceName, group: Group): Promise<Refusal | undefined> {
    const [first] = group;
    const path = this.#pathOf(namespace);
    const peer = indexedPeerOf(first);
    if (first.kind === 'add-link' && peer !== undefined) {
      // The kernel ignores an index that only the peer has, so the pair is created from that end.
      const type = { kind: 'veth', peer: { ...first, namespace } } as const;
      const turned = { ...peer, kind: 'add-link', namespace: undefined, type } as const;
      return this.#applyGroup(peer.namespace, [turned]);
    }
    if (first.kind === 'delete-link') {
      const names = group.flatMap((each) => (each.kind === 'delete-link' ? each.name : []));
      const refusals = await this.#links.add(path ?? '', names);
      return refusals.find(
        ({ operation }) => 'name' in operation && names.includes(operation.name),
      );
    }
    if (isRouting(first))
      return (await sendRouting(path, group.filter(isRouting), this.#directory))[0];
    if (first.kind === 'change-tables') return changeTables(path, first.changes);
    await this.#applyAlone(path, first);
    return undefined;
  }

  async #applyAlone(
    path: string | undefined,
    operation: Exclude<Operation, RoutingOperation | { kind: 'change-tables' }>,
  ): Promise<void> {
    switch (operation.kind) {
      case 'add-namespace':
        return addNamespace(`${this.#directory}/${operation.name}`, operation);
      case 'delete-namespace':
        return deleteNamespace(`${this.#directory}/${operation.name}`);
      case 'set-sysctls':
        return (operation.skipsMissing ? writePresent : writeSysctls)(path, operation.settings);
      case 'forward-ipv6':
        return forwardIpv6(path);
      case 'write-tables':
        return this.#limiter.run(() => this.#writeTables(path, operation.text));
      case 'delete-flows':
        return this.#flows.add(path ?? '', operation.addresses);
      case 'end-connections':
      case 'end-balanced':
      case 'check-connections':
      case 'check-relayed':
      case 'rebalance-flows':
        return changeConnections(path, operation, this.#clock);
      case 'delete-udp-flows':
        return deleteUdpFlows(path, operation);
      case 'check-flows':
        return checkFlows(path);
    }
  }

  async #writeTables(path: string | undefined, text: string): Promise<void> {
    const result = await this.#nft(path, ['-f', '-'], text);
    if (result.code !== 0) throw new ShoalError('internal', complaintOf(result));
  }

  async #nft(path: string | undefined, args: string[], input: string): Promise<CommandResult> {
    const result = await (path === undefined
      ? this.#run('nft', args, input)
      : this.#run('nsenter', [`--net=${path}`, 'nft', ...args], input));
    return requireFinished('nft', result);
  }
}

function complaintOf({ code, stderr }: CommandResult): string {
  return `nft failed with ${code}: ${stderr.trim().split('\n').slice(0, 3).join(' ')}`;
}

/** Undefined if the file that `read` needs does not exist. Errors: `unavailable`. */
async function unlessMissing<T>(what: string, read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (isErrno(error, 'ENOENT')) return undefined;
    throw new ShoalError('unavailable', `${what} cannot be read now: ${explain(error)}`);
  }
}

/** False if the table exists, or if that is unknown. */
function lacksTable(path: string | undefined, table: TableName): Promise<boolean> {
  return findsNothing(path, encodeTableQuery(table));
}

/** Whether the node's own namespace has this chain of nftables. True if that is unknown. */
export async function hasChain(family: string, name: string, chain: string): Promise<boolean> {
  return !(await findsNothing(undefined, encodeChainQuery({ family, name }, chain)));
}

async function findsNothing(path: string | undefined, query: Buffer): Promise<boolean> {
  try {
    const { failures } = await withNetlink('netfilter', path, (socket) => socket.send([query]));
    for (const { errno } of failures) throw new SystemError('find a table', errno);
    return false;
  } catch (error) {
    // There is no such table, no namespace behind the path, or no nftables in the kernel.
    return isErrno(error, 'ENOENT', 'EINVAL', 'EPROTONOSUPPORT');
  }
}

type Group = [Operation, ...Operation[]];

function indexedPeerOf(operation: Operation): NewLink | undefined {
  if (operation.kind !== 'add-link' || operation.type.kind !== 'veth') return undefined;
  return operation.type.peer.index === undefined ? undefined : operation.type.peer;
}

/** Puts neighbouring deletions of links together, and other neighbouring routing operations. */
function groupOperations(operations: readonly Operation[]): Group[] {
  const groups: Group[] = [];
  for (const operation of operations) {
    const last = groups.at(-1);
    const fits =
      last !== undefined &&
      isRouting(last[0]) &&
      isRouting(operation) &&
      (indexedPeerOf(last[0]) ?? indexedPeerOf(operation)) === undefined &&
      (last[0].kind === 'delete-link') === (operation.kind === 'delete-link');
    if (fits) last.push(operation);
    else groups.push([operation]);
  }
  return groups;
}

async function changeTables(
  path: string | undefined,
  changes: readonly TableChange[],
): Promise<Refusal | undefined> {
  const { messages, origins } = encodeTransaction(changes);
  // To add or remove a hook can wait in the kernel.
  const hasHooks = changes.some(
    ({ kind }) => kind.startsWith('redirect-') || kind === 'delete-table',
  );
  const { failures } = await withNetlink('netfilter', path, (socket) =>
    socket.send(messages, hasHooks ? 'quick' : 'main'),
  );
  const [failure] = failures;
  if (failure === undefined) return undefined;
  const origin = origins[failure.index];
  return {
    operation: { kind: 'change-tables', changes: origin === undefined ? changes : [origin] },
    error: new SystemError('make the change', failure.errno, failure.text),
  };
}

function writePresent(path: string | undefined, settings: Readonly<Record<string, string>>): void {
  inNamespace(path, () => {
    for (const [key, value] of Object.entries(settings)) {
      try {
        writeSysctls(undefined, { [key]: value });
      } catch (error) {
        if (!isErrno(error, 'ENOENT')) throw error;
      }
    }
  });
}

/**
 * With forwarding enabled, the kernel ignores router advertisements unless `accept_ra` is 2. A node
 * that got its default route from them would lose it.
 */
function forwardIpv6(path: string | undefined): void {
  const forwarding = 'net/ipv6/conf/all/forwarding';
  if (readSysctl(path, forwarding) !== '0') return;
  for (const device of inNamespace(path, () => readdirSync('/proc/sys/net/ipv6/conf'))) {
    const key = `net/ipv6/conf/${device}/accept_ra`;
    try {
      if (readSysctl(path, key) === '1') writeSysctls(path, { [key]: '2' });
    } catch (error) {
      // Another program has deleted the device since it was listed.
      if (!isErrno(error, 'ENOENT')) throw error;
    }
  }
  writeSysctls(path, { [forwarding]: '1' });
}

/** Passes on an error that is a bug. */
function refusalError(namespace: NamespaceName, { operation, error }: Refusal): unknown {
  if (!isShoalError(error) && !(error instanceof Error && 'errno' in error)) return error;
  const [line = ''] = describeOperation(operation).split('\n');
  const place = namespace === undefined ? 'on the node' : `in namespace ${namespace}`;
  const isTransient = isErrno(error, ...transientErrors);
  const code = isShoalError(error) ? error.code : isTransient ? 'unavailable' : 'internal';
  const message = `"${line.slice(0, quotedCharsMax)}" ${place}: ${error.message}`;
  return new ShoalError(code, message, { details: { reason: error.message } });
}

/** A container can mount /sys and configure its network only if its user namespace owns that. */
function addNamespace(
  path: string,
  { pid, firstId }: Extract<Operation, { kind: 'add-namespace' }>,
): Promise<void> {
  if (pid !== undefined || firstId === undefined) return createNamespace(path, pid);
  return withUserNamespace([idRowOf(firstId)], ['--net'], (made) => createNamespace(path, made));
}
