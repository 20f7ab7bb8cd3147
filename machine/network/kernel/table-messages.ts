/**
 * Encodes changes of nftables tables as a batch of netlink messages. Unlike `nft`, this does not
 * read the namespace's chains and sets first, so the cost does not grow with them. Pure.
 */
import { must } from '#lib/assert';
import {
  aligned,
  attribute,
  attributeHeaderBytes,
  concat,
  inet,
  inet6,
  message,
  nested,
  nestedFlag,
} from '#lib/linux/netlink-format';
import type { DnsRedirect, Element, TableChange, TableName } from './operations.ts';
import {
  type AddSet,
  type AnonymousSet,
  anonymousName,
  compileBalancer,
  compileDnsMasquerade,
  compileDnsRedirect,
  compileRefusedRedirect,
  encodeData,
  fields,
} from './table-rules.ts';
import { bigEndian, flag, littleEndian, octets, terminated } from './wire.ts';

const subsystem = 10;
const batch = { begin: 16, end: 17 } as const;
const command = {
  newTable: 0,
  getTable: 1,
  deleteTable: 2,
  newChain: 3,
  getChain: 4,
  deleteChain: 5,
  newRule: 6,
  deleteRules: 8,
  newSet: 9,
  newElements: 12,
  deleteElements: 14,
} as const;
const ofChain = { hook: 4, policy: 5, type: 7 } as const;
const ofSet = { description: 9, id: 10, userData: 13 } as const;
const ofElements = { list: 3, setId: 4, item: 1, key: 1, value: 2, verdict: 2 } as const;
const dataValue = 1;
const ruleExpressions = 4;
const setFlag = { anonymous: 1, constant: 2, map: 8 } as const;
const verdict = { accept: 1, goto: -4 >>> 0 } as const;
const families: Readonly<Record<string, number>> = { inet: 1, ip: inet, netdev: 5, ip6: inet6 };
/** The number of a hook, and the priority at which addresses are translated there. */
const natHooks = {
  // Late, so that the container's own rules come first, as those of Docker in Docker.
  prerouting: [0, 200],
  output: [3, -100 >>> 0],
  postrouting: [4, 100],
} as const;
/** Tells `nft` that the keys of a set are in the machine's byte order: type, length, value. */
const keysInHostOrder = concat([octets(0, 4), littleEndian(1)]);
/** An attribute holds at most 64 KiB. */
const elementsPerMessage = 128;

export interface Transaction {
  readonly messages: readonly Buffer[];
  /** The change to which each message belongs; undefined for the first and the last. */
  readonly origins: readonly (TableChange | undefined)[];
}

export function encodeTransaction(changes: readonly TableChange[]): Transaction {
  const header = concat([octets(0, 0), bigEndian(subsystem, 2)]);
  const messages = [message(batch.begin, 0, header)];
  const origins: (TableChange | undefined)[] = [undefined];
  for (const change of changes) {
    new TableWriter(change.table, messages).write(change);
    while (origins.length < messages.length) origins.push(change);
  }
  messages.push(message(batch.end, 0, header));
  return { messages, origins };
}

/** The kernel answers with the table, or with an error if it does not exist. */
export function encodeTableQuery({ family, name }: TableName): Buffer {
  return tableMessage(family, command.getTable, 0, fields(name));
}

/** Like `encodeTableQuery`, for a chain. */
export function encodeChainQuery({ family, name }: TableName, chain: string): Buffer {
  return tableMessage(family, command.getChain, 0, fields(name, undefined, chain));
}

function tableMessage(family: string, type: number, flags: number, ...parts: Buffer[]): Buffer {
  const number = must(families[family], `${family} is a family of nftables`);
  return message((subsystem << 8) | type, flags, octets(number, 0, 0, 0), ...parts);
}

/** Appends messages about one table to a transaction. */
class TableWriter {
  readonly #table: string;
  readonly #family: string;
  readonly #messages: Buffer[];

  constructor({ name, family }: TableName, messages: Buffer[]) {
    this.#table = name;
    this.#family = family;
    this.#messages = messages;
  }

  write(change: TableChange): void {
    const table = this.#table;
    switch (change.kind) {
      case 'delete-table':
        this.#deleteTable();
        break;
      case 'redirect-dns':
        this.#redirectDns(change);
        break;
      case 'redirect-refused':
        this.#add(command.newTable, flag.create, fields(table, 0));
        this.#addNatChain('prerouting');
        this.#add(command.deleteRules, 0, fields(table, 'prerouting'));
        for (const rule of compileRefusedRedirect(change)) this.#addRule('prerouting', rule);
        break;
      case 'set-balancer':
        this.#add(command.newChain, flag.create, fields(table, undefined, change.chain));
        this.#add(command.deleteRules, 0, fields(table, change.chain));
        for (const rule of compileBalancer(change.balancer, this.#family, this.#addSet))
          this.#addRule(change.chain, rule);
        break;
      case 'delete-chain':
        this.#add(command.deleteChain, 0, fields(table, undefined, change.chain));
        break;
      case 'add-elements':
      case 'delete-elements': {
        const type = change.kind === 'add-elements' ? command.newElements : command.deleteElements;
        this.#addElements(type, fields(table, change.set), change.elements.map(encodeElement));
        break;
      }
    }
  }

  /** Creates the table first, because deleting a missing one would fail the transaction. */
  #deleteTable(): void {
    this.#add(command.newTable, 0, fields(this.#table, 0));
    this.#add(command.deleteTable, 0, fields(this.#table));
  }

  #redirectDns(redirect: DnsRedirect): void {
    this.#deleteTable();
    this.#add(command.newTable, 0, fields(this.#table, 0));
    this.#addNatChain('output');
    this.#addRule('output', compileDnsRedirect(redirect, this.#addSet));
    this.#addNatChain('postrouting');
    this.#addRule('postrouting', compileDnsMasquerade(redirect));
  }

  #addNatChain(hook: keyof typeof natHooks): void {
    this.#add(
      command.newChain,
      flag.create,
      fields(this.#table, undefined, hook),
      nested(ofChain.hook, fields(...natHooks[hook])),
      attribute(ofChain.policy, bigEndian(verdict.accept)),
      attribute(ofChain.type, terminated('nat')),
    );
  }

  #addRule(chain: string, expressions: readonly Buffer[]): void {
    const rule = [fields(this.#table, chain), nested(ruleExpressions, ...expressions)];
    this.#add(command.newRule, flag.create | flag.append, ...rule);
  }

  readonly #addSet: AddSet = ({ keyType, valueType, elements }) => {
    // The position of its first message is unique in the transaction.
    const id = this.#messages.length;
    const [keyBytes, valueBytes] = (elements[0] ?? []).map((data) => data?.length);
    const flags =
      setFlag.anonymous | setFlag.constant | (valueType === undefined ? 0 : setFlag.map);
    this.#add(
      command.newSet,
      flag.create,
      fields(this.#table, anonymousName, flags, keyType, keyBytes, valueType, valueBytes),
      nested(ofSet.description, fields(elements.length)),
      attribute(ofSet.id, bigEndian(id)),
      attribute(ofSet.userData, keysInHostOrder),
    );
    const set = [fields(this.#table, anonymousName), attribute(ofElements.setId, bigEndian(id))];
    this.#addElements(command.newElements, concat(set), elements.map(encodeConstant));
    return id;
  };

  /** Only for sets without intervals, whose elements have another encoding. We create no others. */
  #addElements(type: number, set: Buffer, items: readonly Buffer[]): void {
    for (let at = 0; at < items.length; at += elementsPerMessage) {
      const list = nested(ofElements.list, ...items.slice(at, at + elementsPerMessage));
      this.#add(type, type === command.newElements ? flag.create : 0, set, list);
    }
  }

  #add(type: number, flags: number, ...attributes: readonly Buffer[]): void {
    this.#messages.push(tableMessage(this.#family, type, flags, ...attributes));
  }
}

function encodeElement({ key, value }: Element): Buffer {
  if (value === undefined || !('goto' in value))
    return encodeConstant(value ? [encodeData(key), encodeData(value)] : [encodeData(key)]);
  const jump = nested(ofElements.verdict, fields(verdict.goto, value.goto));
  return nested(ofElements.item, fields(encodeData(key)), nested(ofElements.value, jump));
}

/**
 * Equals `nested(ofElements.item, fields(key, value))`, but allocates once: each change of a
 * service's backends encodes all of them.
 */
function encodeConstant([key, value]: AnonymousSet['elements'][number]): Buffer {
  const head = attributeHeaderBytes;
  const sizeOf = (data: Buffer | undefined): number => (data ? 2 * head + aligned(data.length) : 0);
  const item = Buffer.allocUnsafe(head + sizeOf(key) + sizeOf(value)).fill(0);
  const begin = (at: number, type: number, length: number): void =>
    void item.writeUInt32LE(type * 0x1_0000 + length, at);
  const put = (at: number, type: number, data: Buffer): void => {
    begin(at, type | nestedFlag, sizeOf(data));
    begin(at + head, dataValue, head + data.length);
    item.set(data, at + 2 * head);
  };
  begin(0, ofElements.item | nestedFlag, item.length);
  put(head, ofElements.key, key);
  if (value !== undefined) put(head + sizeOf(key), ofElements.value, value);
  return item;
}
