/**
 * Compiles the nftables rules that change with every container: those of its DNS, and the choice of
 * a backend. The result equals that of `nft`, which therefore lists the rules as they were written.
 * The numbers are those of linux/netfilter/nf_tables.h. Pure.
 */
import {
  addressOf,
  attribute,
  bigEndian,
  type Hex,
  inet,
  inet6,
  littleEndian,
  nested,
  octets,
  padded,
  prefixOf,
  terminated,
  unsupported,
} from './wire.ts';

/** The family `inet`, whose tables see IPv4 and IPv6. */
export const bothFamilies = 1;
/** The kernel numbers sets of this name. In a transaction, rules find them by their ids. */
export const anonymousName = '__set%d';

const protocols = new Map([
  ['tcp', 6],
  ['udp', 17],
  ['sctp', 132],
]);
/** Registers have 16 bytes. `afterIpv4` is the part of the first one that begins at byte 4. */
const register = { first: 1, second: 2, afterIpv4: 9 } as const;
const metaKey = { family: 15, protocol: 16 } as const;
const header = { network: 1, transport: 2 } as const;
const offsets = { saddr: 12, daddr: 16, saddr6: 8, dport: 2 } as const;
const destinationNat = 1;
/** Only `nft` reads data types. In a concatenation, each takes six bits. */
const dataType = { integer: 4, ipv4: 7, ipv6: 8, protocol: 12, port: 13 } as const;
const dataTypeBits = 6;

/** A constant set or map that belongs to one rule. */
export interface AnonymousSet {
  readonly keyType: number;
  readonly valueType?: number;
  readonly elements: readonly (readonly [key: Hex, value?: Hex])[];
}

export interface RuleContext {
  /** The family of the table. */
  readonly family: number;
  /** Adds the set to the transaction and returns its id. */
  addSet(set: AnonymousSet): number;
}

type Words = readonly (string | undefined)[];
type Compiler = (words: Words, context: RuleContext) => Hex[];

const statements: readonly (readonly [RegExp, Compiler])[] = [
  [/^ip (saddr|daddr) (\S+) /, matchAddress],
  [/^meta l4proto (\w+) /, ([name = '']) => [meta(metaKey.protocol), equals(protocolOf(name))]],
  [/^meta l4proto \{ (\w+(?:, \w+)+) \} /, matchProtocols],
  [
    /^th dport (\d+) /,
    ([port]) => [load(header.transport, offsets.dport, 2), equals(portOf(port))],
  ],
  [/^masquerade$/, () => [expression('masq')]],
  [/^dnat to ([\d.]+):(\d+)$/, redirect],
  [/^dnat (ip6?) to numgen inc mod (\d+)() map \{ ([^{}]+) \}$/, balance],
  [/^dnat (ip6?) to jhash \1 saddr mod (\d+) seed (0x\w+) map \{ ([^{}]+) \}$/, balance],
];

/** The expressions of a rule. Throws `Unsupported`. */
export function compileRule(rule: string, context: RuleContext): Hex[] {
  if (rule === '') return [];
  for (const [pattern, compile] of statements) {
    const [text, ...words] = pattern.exec(rule) ?? [];
    if (text !== undefined)
      return [...compile(words, context), ...compileRule(rule.slice(text.length), context)];
  }
  return unsupported();
}

/** An address, a port, a protocol, or a concatenation of them. */
export function constantOf(text: string): Hex {
  const parts = text.split(' . ').map((part) => {
    if (protocols.has(part)) return protocolOf(part);
    return /^\d+$/.test(part) ? portOf(part) : addressOf(part);
  });
  return (parts.length === 1 ? parts : parts.map(padded)).join('');
}

/** An attribute that holds NFTA_DATA_VALUE. */
function dataAttribute(type: number, value: Hex): Hex {
  return nested(type, attribute(1, value));
}

function protocolOf(name: string): Hex {
  return octets(protocols.get(name) ?? unsupported());
}

function portOf(text: string | undefined): Hex {
  return bigEndian(Number(text), 2);
}

function matchAddress([field, text = '']: Words, context: RuleContext): Hex[] {
  const { family, address, length } = prefixOf(text);
  if (context.family !== inet || family !== inet || ![8, 16, 24, 32].includes(length))
    unsupported();
  const offset = field === 'saddr' ? offsets.saddr : offsets.daddr;
  return [load(header.network, offset, length / 8), equals(address.slice(0, length / 4))];
}

function matchProtocols([list = '']: Words, context: RuleContext): Hex[] {
  const elements = list.split(', ').map((name) => [protocolOf(name)] as const);
  return [meta(metaKey.protocol), lookUp(context.addSet({ keyType: dataType.protocol, elements }))];
}

function redirect([address = '', port]: Words, { family }: RuleContext): Hex[] {
  if (family !== inet) unsupported();
  return [
    expression('immediate', register.first, { data: addressOf(address) }),
    expression('immediate', register.second, { data: portOf(port) }),
    translate(inet, register.second),
  ];
}

function balance([name, modulus, seed, list = '']: Words, context: RuleContext): Hex[] {
  const [family, addressType, portRegister, offset, bytes] =
    name === 'ip'
      ? [inet, dataType.ipv4, register.afterIpv4, offsets.saddr, 4]
      : [inet6, dataType.ipv6, register.second, offsets.saddr6, 16];
  const hasPorts = list.includes(' . ');
  const elements = list.split(', ').map((element) => {
    const [, index, target = ''] = /^(\d+) : (.+)$/.exec(element) ?? unsupported();
    const value = constantOf(target);
    if (value.length / 2 !== bytes + (hasPorts ? 4 : 0)) unsupported();
    return [littleEndian(Number(index)), value] as const;
  });
  const valueType = hasPorts ? (addressType << dataTypeBits) | dataType.port : addressType;
  const choice = seed
    ? [
        ...(context.family === bothFamilies ? [meta(metaKey.family), equals(octets(family))] : []),
        load(header.network, offset, bytes, register.second),
        expression('hash', register.second, register.first, bytes, Number(modulus), Number(seed)),
      ]
    : [expression('numgen', register.first, Number(modulus), 0)];
  return [
    ...choice,
    lookUp(context.addSet({ keyType: dataType.integer, valueType, elements }), register.first),
    translate(family, hasPorts ? portRegister : undefined),
  ];
}

function meta(key: number): Hex {
  return expression('meta', register.first, key);
}

function load(base: number, offset: number, bytes: number, into: number = register.first): Hex {
  return expression('payload', into, base, offset, bytes);
}

function equals(data: Hex): Hex {
  return expression('cmp', register.first, 0, { data });
}

function lookUp(setId: number, into?: number): Hex {
  return expression('lookup', anonymousName, register.first, into, setId);
}

function translate(family: number, portRegister: number | undefined): Hex {
  return expression('nat', destinationNat, family, register.first, undefined, portRegister);
}

type Field = number | string | { readonly data: Hex } | undefined;

/** Attributes with the types 1, 2, 3 and so on, as the kernel's enumerations have them. */
export function fields(...values: readonly Field[]): Hex {
  const attributes = values.map((value, index) => {
    if (value === undefined) return '';
    if (typeof value === 'object') return dataAttribute(index + 1, value.data);
    return attribute(index + 1, typeof value === 'number' ? bigEndian(value) : terminated(value));
  });
  return attributes.join('');
}

function expression(name: string, ...values: readonly Field[]): Hex {
  return nested(1, fields(name), nested(2, fields(...values)));
}
