/**
 * Compiles the nftables rules that change with every container: those in its namespace, and the choice
 * of a backend. The result equals that of `nft`, so `nft` lists them as `describeBalancer` does. The
 * numbers are those of linux/netfilter/nf_tables.h. Pure.
 */
import { must } from '#lib/assert';
import { attribute, concat, inet, inet6, nested } from '#lib/linux/netlink-format';
import type { Backend, Balancer, Datum, DnsRedirect, RefusedRedirect } from './operations.ts';
import {
  addressOf,
  bigEndian,
  hardwareOf,
  littleEndian,
  octets,
  padded,
  terminated,
} from './wire.ts';

/** The kernel numbers sets of this name. In a transaction, rules find them by their ids. */
export const anonymousName = '__set%d';

const protocols: Readonly<Record<string, number>> = { tcp: 6, udp: 17, sctp: 132 };
/** Registers have 16 bytes. `afterIpv4` is the part of the first one that begins at byte 4. */
const register = { first: 1, second: 2, afterIpv4: 9 } as const;
const metaKey = { family: 15, protocol: 16 } as const;
const header = { network: 1, transport: 2 } as const;
const offsets = { saddr: 12, daddr: 16, saddr6: 8, dport: 2 } as const;
const destinationNat = 1;
const comparison = { equal: 0, notEqual: 1 } as const;
const socketKey = { transparent: 0 } as const;
/** Only `nft` reads data types. In a concatenation, each takes six bits. */
const dataType = { integer: 4, ipv4: 7, ipv6: 8, protocol: 12, port: 13 } as const;
const dataTypeBits = 6;
const dnsPort = 53;
/** The first byte of 127.0.0.0/8. */
const loopbackByte = 127;

/** A constant set or map that belongs to one rule. */
export interface AnonymousSet {
  readonly keyType: number;
  readonly valueType?: number;
  readonly elements: readonly (readonly [key: Buffer, value?: Buffer])[];
}

/** Adds the set to the transaction and returns its id. */
export type AddSet = (set: AnonymousSet) => number;

/** `ip daddr NAMESERVER meta l4proto { tcp, udp } th dport 53 dnat to RESOLVER:PORT` */
export function compileDnsRedirect(redirect: DnsRedirect, addSet: AddSet): Buffer[] {
  const elements = ['tcp', 'udp'].map((name) => [protocolOf(name)] as const);
  return [
    ...matchNetwork(offsets.daddr, addressOf(redirect.nameserver)),
    meta(metaKey.protocol),
    lookUp(addSet({ keyType: dataType.protocol, elements })),
    load(header.transport, offsets.dport, 2),
    equals(bigEndian(dnsPort, 2)),
    expression('immediate', register.first, addressOf(redirect.resolver)),
    expression('immediate', register.second, bigEndian(redirect.resolverPort, 2)),
    translate(inet, register.second),
  ];
}

/** `ip saddr 127.0.0.0/8 ip daddr RESOLVER masquerade` */
export function compileDnsMasquerade({ resolver }: DnsRedirect): Buffer[] {
  return [
    ...matchNetwork(offsets.saddr, octets(loopbackByte)),
    ...matchNetwork(offsets.daddr, addressOf(resolver)),
    expression('masq'),
  ];
}

/**
 * `ip daddr TARGET accept`, `meta l4proto != tcp accept`, `socket transparent 0 accept`, the same
 * with 1, and `ip daddr ADDRESS dnat to TARGET` for each address.
 */
export function compileRefusedRedirect({ addresses, target }: RefusedRedirect): Buffer[][] {
  const isNotTcp = expression('cmp', register.first, comparison.notEqual, protocolOf('tcp'));
  return [
    [...matchNetwork(offsets.daddr, addressOf(target)), accept()],
    [meta(metaKey.protocol), isNotTcp, accept()],
    // The expression ends its rule if there is no socket, so these two match every socket.
    ...[0, 1].map((value) => [
      expression('socket', socketKey.transparent, register.first),
      equals(octets(value)),
      accept(),
    ]),
    ...addresses.map((address) => [
      ...matchNetwork(offsets.daddr, addressOf(address)),
      expression('immediate', register.first, addressOf(target)),
      translate(inet, undefined),
    ]),
  ];
}

/** The expressions of each rule. */
export function compileBalancer(
  { backends, protocol, seed, canary }: Balancer,
  tableFamily: string,
  addSet: AddSet,
): Buffer[][] {
  const [family, addressType, portRegister, offset, bytes] = backends[0]?.address.includes(':')
    ? [inet6, dataType.ipv6, register.second, offsets.saddr6, 16]
    : [inet, dataType.ipv4, register.afterIpv4, offsets.saddr, 4];
  const hasPorts = protocol !== undefined;
  const valueType = hasPorts ? (addressType << dataTypeBits) | dataType.port : addressType;
  const start = [
    ...(hasPorts ? [meta(metaKey.protocol), equals(protocolOf(protocol))] : []),
    ...(seed !== undefined && tableFamily === 'inet'
      ? [meta(metaKey.family), equals(octets(family))]
      : []),
  ];
  const draw = (count: number, by: number | undefined): Buffer[] =>
    by === undefined
      ? [expression('numgen', register.first, count, 0)]
      : [
          load(header.network, offset, bytes, register.second),
          expression('hash', register.second, register.first, bytes, count, by),
        ];
  const translation = (side: readonly Backend[]): Buffer[] => {
    const elements = side.map(({ address, port }, index) => {
      const ip = addressOf(address);
      const target = port === undefined ? ip : concat([ip, padded(bigEndian(port, 2))]);
      return [littleEndian(index), target] as const;
    });
    return [
      ...draw(side.length, seed),
      lookUp(addSet({ keyType: dataType.integer, valueType, elements }), register.first),
      translate(family, hasPorts ? portRegister : undefined),
    ];
  };
  const last = [...start, ...translation(backends)];
  if (canary === undefined) return [last];
  const elements = canary.lots.map((lot) => [littleEndian(lot)] as const);
  const share = [
    ...draw(canary.lotCount, canary.seed),
    lookUp(addSet({ keyType: dataType.integer, elements })),
  ];
  return [[...start, ...share, ...translation(canary.backends)], last];
}

/** The key or value of an element. In a concatenation, each field fills whole words. */
export function encodeData(data: readonly Datum[]): Buffer {
  const parts = data.map(encodeDatum);
  return concat(parts.length === 1 ? parts : parts.map(padded));
}

function encodeDatum({ type, value }: Datum): Buffer {
  switch (type) {
    case 'address':
      return addressOf(value);
    case 'hardware':
      return hardwareOf(value);
    case 'protocol':
      return protocolOf(value);
    case 'port':
      return bigEndian(value, 2);
    case 'mark':
      return littleEndian(value);
  }
}

function protocolOf(name: string): Buffer {
  return octets(must(protocols[name], `${name} is a transport protocol`));
}

function matchNetwork(offset: number, data: Buffer): Buffer[] {
  return [load(header.network, offset, data.length), equals(data)];
}

function meta(key: number): Buffer {
  return expression('meta', register.first, key);
}

function load(base: number, offset: number, bytes: number, into: number = register.first): Buffer {
  return expression('payload', into, base, offset, bytes);
}

function equals(data: Buffer): Buffer {
  return expression('cmp', register.first, comparison.equal, data);
}

/** Loads the verdict NF_ACCEPT, as NFTA_DATA_VERDICT, into the register of verdicts. */
function accept(): Buffer {
  const verdict = nested(2, nested(2, fields(1)));
  return nested(1, fields('immediate'), nested(2, fields(0), verdict));
}

function lookUp(setId: number, into?: number): Buffer {
  return expression('lookup', anonymousName, register.first, into, setId);
}

function translate(family: number, portRegister: number | undefined): Buffer {
  return expression('nat', destinationNat, family, register.first, undefined, portRegister);
}

/** A buffer becomes an attribute that holds NFTA_DATA_VALUE. */
type Field = number | string | Buffer | undefined;

/** Attributes with the types 1, 2, 3 and so on, as the kernel's enumerations have them. */
export function fields(...values: readonly Field[]): Buffer {
  const attributes = values.map((value, index) => {
    if (value === undefined) return undefined;
    if (typeof value === 'object') return nested(index + 1, attribute(1, value));
    return attribute(index + 1, typeof value === 'number' ? bigEndian(value) : terminated(value));
  });
  return concat(attributes);
}

function expression(name: string, ...values: readonly Field[]): Buffer {
  return nested(1, fields(name), nested(2, fields(...values)));
}
