/** The types of the entries in the settings for the edge. */
import {
  blockAround,
  formatIp,
  formatIpBlock,
  ipBlockHas,
  parseIp,
  parseIpBlock,
  parseIpOrBlock,
} from '#lib/ip/ip-block';
import { constraintMistake, parseConstraint } from '../../base/constraint.ts';
import { list, type ValueType } from '../values.ts';

export const edgeConstraint: ValueType<string> = {
  syntax: 'a placement constraint',
  parse: (text) => {
    const mistake = constraintMistake(parseConstraint(text));
    if (mistake === undefined) return text;
    throw new Error(`invalid placement constraint '${text}': ${mistake}`);
  },
};

/** Parses to a CIDR block in its canonical form. */
export const addressBlock: ValueType<string> = {
  syntax: 'an address or a CIDR block',
  parse: (text) => {
    const block = parseIpOrBlock(text);
    if (block !== undefined) return formatIpBlock(block);
    const around = blockAround(text);
    const advice =
      around === undefined
        ? 'write an address or a block such as 10.0.0.0/24'
        : `write ${formatIpBlock(around)} for the block, or the address alone`;
    throw new Error(`${JSON.stringify(text)} is not ${addressBlock.syntax}: ${advice}`);
  },
};

/** Each is in the row and in the description of every node. */
export const floatingAddressesMax = 8;
/** VRRP has one byte for it. */
export const routerIdMax = 255;

/** Unspecified, loopback, link-local, multicast and reserved addresses, and IPv4 within IPv6. */
const specialBlocks = [
  ...['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'],
  ...['::/8', 'fe80::/10', 'ff00::/8'],
];

const unicastAddresses = list<string>({
  syntax: 'an IP address',
  parse: (text) => {
    const ip = parseIp(text);
    if (ip === undefined) {
      const advice = 'write one such as 192.0.2.100, without a prefix length';
      throw new Error(`${JSON.stringify(text)} is not an IP address: ${advice}`);
    }
    const special = specialBlocks.flatMap((block) => parseIpBlock(block) ?? []);
    if (!special.some((block) => ipBlockHas(block, ip))) return formatIp(ip);
    throw new Error(`clients cannot reach ${text}: name an address of your LAN or provider`);
  },
});

/** Parses to addresses in their canonical form. */
export const floatingAddresses: ValueType<string[]> = {
  ...unicastAddresses,
  parse: (text) => {
    const addresses = unicastAddresses.parse(text);
    if (addresses.length <= floatingAddressesMax) return addresses;
    throw new Error(`there are ${addresses.length} addresses, ${floatingAddressesMax} are allowed`);
  },
};
