/**
 * Translates the frequent transactions of `nft -f` into a batch of netlink messages. Unlike `nft`,
 * this does not read the namespace's chains and sets first, so the cost does not grow with them. Pure.
 */
import {
  type AnonymousSet,
  anonymousName,
  bothFamilies,
  compileRule,
  constantOf,
  fields,
} from './nft-rules.ts';
import {
  attribute,
  bigEndian,
  flag,
  type Hex,
  ifSupported,
  inet,
  inet6,
  littleEndian,
  message,
  nested,
  octets,
  terminated,
  unsupported,
} from './wire.ts';

const subsystem = 10;
const batch = { begin: 16, end: 17 } as const;
const command = {
  newTable: 0,
  deleteTable: 2,
  newChain: 3,
  deleteChain: 5,
  newRule: 6,
  deleteRules: 8,
  newSet: 9,
  newElements: 12,
  deleteElements: 14,
} as const;
const ofChain = { hook: 4, policy: 5, type: 7 } as const;
const ofSet = { description: 9, id: 10, userData: 13 } as const;
const ofElements = { list: 3, setId: 4, item: 1, value: 2, verdict: 2 } as const;
const ruleExpressions = 4;
const setFlag = { anonymous: 1, constant: 2, map: 8 } as const;
const verdict = { accept: 1, goto: -4 >>> 0 } as const;
const families = new Map([
  ['inet', bothFamilies],
  ['ip', inet],
  ['ip6', inet6],
]);
const hooks = ['prerouting', 'input', 'forward', 'output', 'postrouting'];
const priorities = new Map([
  ['dstnat', -100],
  ['-100', -100],
  ['srcnat', 100],
]);
/** Tells `nft` that the keys of a set are in the machine's byte order: type, length, value. */
const keysInHostOrder = octets(0, 4) + littleEndian(1);
/** An attribute holds at most 64 KiB. */
const elementsPerMessage = 128;

/** Undefined if any part of the text has no translation. */
export function translateTransaction(text: string): Hex | undefined {
  return ifSupported(() => {
    const transaction = new Transaction();
    const lines = text.split('\n').flatMap((line) => line.trim() || []);
    transaction.read(lines.values());
    const header = octets(0, 0) + bigEndian(subsystem, 2);
    return message(batch.begin, 0, header) + transaction.messages + message(batch.end, 0, header);
  });
}

type Lines = IterableIterator<string>;

/** The lines up to the brace that closes the current block. */
function* block(lines: Lines): Generator<string> {
  for (let next = lines.next(); next.value !== '}'; next = lines.next()) {
    yield next.done ? unsupported() : next.value;
  }
}

class Transaction {
  messages: Hex = '';
  #family = 0;
  #table = '';
  #setCount = 0;

  read(lines: Lines): void {
    for (const line of lines) {
      const [, action = '', family = '', table = '', name = '', rest = ''] =
        /^(table|\w+ \w+) (\w+) (\w+)(?: (\w+))?(?: (.+))?$/.exec(line) ?? unsupported();
      this.#family = families.get(family) ?? unsupported();
      this.#table = table;
      if (name === '') this.#changeTable(`${action}${rest}`, lines);
      else if (rest === '') this.#changeObject(action, name);
      else if (action === 'add rule') this.#addRule(name, rest);
      else this.#changeElements(action, name, rest);
    }
  }

  #changeTable(action: string, lines: Lines): void {
    if (action === 'delete table') this.#add(command.deleteTable, 0, fields(this.#table));
    else if (/^table\{?$/.test(action)) this.#add(command.newTable, 0, fields(this.#table, 0));
    else unsupported();
    if (!action.endsWith('{')) return;
    for (const line of block(lines)) {
      const name = /^chain (\w+) \{$/.exec(line)?.[1] ?? unsupported();
      const [hook = '', ...rules] = block(lines);
      this.#add(command.newChain, flag.create, this.#chain(name), natHook(hook));
      for (const rule of rules) this.#addRule(name, rule);
    }
  }

  #changeObject(action: string, name: string): void {
    const contents = fields(this.#table, name);
    if (action === 'add chain') this.#add(command.newChain, flag.create, this.#chain(name));
    else if (action === 'delete chain') this.#add(command.deleteChain, 0, this.#chain(name));
    else if (action === 'flush chain') this.#add(command.deleteRules, 0, contents);
    else if (/^flush (set|map)$/.test(action)) this.#add(command.deleteElements, 0, contents);
    else unsupported();
  }

  #chain(name: string): Hex {
    return fields(this.#table, undefined, name);
  }

  #addRule(chain: string, rule: string): void {
    const addSet = (set: AnonymousSet): number => this.#addSet(set);
    const expressions = nested(
      ruleExpressions,
      ...compileRule(rule, { family: this.#family, addSet }),
    );
    this.#add(command.newRule, flag.create | flag.append, fields(this.#table, chain), expressions);
  }

  #addSet({ keyType, valueType, elements }: AnonymousSet): number {
    const id = ++this.#setCount;
    const [keyBytes, valueBytes] = (elements[0] ?? []).map((data = '') => data.length / 2);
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
    const set = fields(this.#table, anonymousName) + attribute(ofElements.setId, bigEndian(id));
    const items = elements.map((parts) => fields(...parts.map((data = '') => ({ data }))));
    this.#addElements(command.newElements, set, items);
    return id;
  }

  /** Only for sets without intervals, whose elements have another encoding. We create no others. */
  #changeElements(action: string, name: string, text: string): void {
    if (!/^(add|delete) element$/.test(action)) unsupported();
    const list = /^\{ (.+) \}$/.exec(text)?.[1] ?? unsupported();
    const type = action === 'add element' ? command.newElements : command.deleteElements;
    this.#addElements(type, fields(this.#table, name), list.split(', ').map(elementOf));
  }

  #addElements(type: number, set: Hex, elements: readonly Hex[]): void {
    const items = elements.map((element) => nested(ofElements.item, element));
    for (let at = 0; at < items.length; at += elementsPerMessage) {
      const list = nested(ofElements.list, ...items.slice(at, at + elementsPerMessage));
      this.#add(type, type === command.newElements ? flag.create : 0, set, list);
    }
  }

  #add(type: number, flags: number, ...attributes: readonly Hex[]): void {
    const header = octets(this.#family, 0, 0, 0);
    this.messages += message((subsystem << 8) | type, flags, header, ...attributes);
  }
}

function elementOf(text: string): Hex {
  const [, keyText = '', value] = /^(.+?)(?: : (.+))?$/.exec(text) ?? [];
  const key = { data: constantOf(keyText) };
  if (value === undefined) return fields(key);
  const chain = /^goto (\w+)$/.exec(value)?.[1];
  if (chain === undefined) return fields(key, { data: constantOf(value) });
  const jump = nested(ofElements.verdict, fields(verdict.goto, chain));
  return fields(key) + nested(ofElements.value, jump);
}

function natHook(line: string): Hex {
  const [, hook = '', name = ''] =
    /^type nat hook (\w+) priority (\S+); policy accept;$/.exec(line) ?? unsupported();
  const priority = priorities.get(name) ?? unsupported();
  return (
    nested(ofChain.hook, fields(hooks.indexOf(hook), priority >>> 0)) +
    attribute(ofChain.policy, bigEndian(verdict.accept)) +
    attribute(ofChain.type, terminated('nat'))
  );
}
