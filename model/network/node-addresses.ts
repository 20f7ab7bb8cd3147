/** Gives each node number a link-local address, and knows those that hosting providers use. */

/** 169.254.2.0 is the first; third byte 200 belongs to the link between node and sandbox. */
const firstThirdByte = 2;
const reservedThirdByte = 200;

/** All versions must derive the same address from a number. */
export function addressOfNumber(number: number): string {
  const byte = firstThirdByte + (number >>> 8);
  return `169.254.${byte >= reservedThirdByte ? byte + 1 : byte}.${number & 0xff}`;
}

/** The third bytes of the addresses at which machines reach services of their providers. */
const providerBytes: ReadonlySet<string> = new Set(
  [
    // Oracle: the iSCSI targets of block volumes, and the API of Compute Cloud@Customer.
    ...[2, 3, 4, 5, 240],
    // Scaleway: metadata.
    42,
    // Most providers: metadata, DNS and time. AWS: also credentials and statistics of containers.
    ...[169, 170, 171],
  ].map(String),
);

export function isProviderAddress(address: string): boolean {
  return providerBytes.has(/^169\.254\.(\d+)\./.exec(address)?.[1] ?? '');
}

/** Whether a new node must not get the number. Nodes that joined before 0.7.0 keep theirs. */
export function isProviderNumber(number: number): boolean {
  return isProviderAddress(addressOfNumber(number));
}

export const newAddressAdvice =
  'let each node that joined before 0.7.0 leave the swarm and join again, for another address';
