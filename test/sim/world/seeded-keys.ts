/**
 * Valid keys and ECDSA signatures from a seed. Real ones differ in length from run to run, and with
 * them the sizes of files and messages.
 */
import {
  createECDH,
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  type PrivateKeyExportOptions,
  type PublicKeyExportOptions,
} from 'node:crypto';
import type { Random } from '#lib/random';

/** The order of the curve P-256. */
const order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
const scalarBytes = 32;
/** PKCS #8 up to the 32 bytes of the key. */
const x25519Prefix = Buffer.from('302e020100300506032b656e04220420', 'hex');

const numberOf = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);

/** The inverse modulo `order`, by the extended Euclidean algorithm. */
function inverse(value: bigint): bigint {
  let [rest, nextRest, factor, nextFactor] = [order, value, 0n, 1n];
  while (nextRest !== 0n) {
    const quotient = rest / nextRest;
    [rest, nextRest] = [nextRest, rest - quotient * nextRest];
    [factor, nextFactor] = [nextFactor, factor - quotient * nextFactor];
  }
  return (factor + order) % order;
}

function derOf(tag: number, content: Buffer): Buffer {
  return Buffer.concat([Buffer.of(tag, content.length), content]);
}

function derInteger(value: bigint): Buffer {
  const digits = value.toString(16);
  const even = digits.length % 2 === 0 ? digits : `0${digits}`;
  return derOf(0x02, Buffer.from(even >= '8' ? `00${even}` : even, 'hex'));
}

type Encodings = Partial<Record<'privateKeyEncoding' | 'publicKeyEncoding', Encoding>>;
type Encoding = PrivateKeyExportOptions | PublicKeyExportOptions;

function encoded(key: KeyObject, encoding: Encoding | undefined): KeyObject | string | Buffer {
  if (encoding === undefined) return key;
  // Each format has an overload of its own.
  return encoding.format === 'pem' ? key.export(encoding) : key.export(encoding);
}

/** Stand-ins for the functions of `node:crypto` with these names. */
export function seededKeys(random: Random): Record<'generateKeyPairSync' | 'sign', unknown> {
  const curve = createECDH('prime256v1');
  const newPoint = (): Record<'d' | 'x' | 'y', Buffer> => {
    const d = Buffer.from(random.bytes(scalarBytes));
    // Keeps the number below the order.
    d.writeUInt8(0x40);
    curve.setPrivateKey(d);
    const point = curve.getPublicKey();
    return { d, x: point.subarray(1, 1 + scalarBytes), y: point.subarray(1 + scalarBytes) };
  };
  const newKey = (type: string): KeyObject => {
    if (type === 'x25519') {
      const key = Buffer.concat([x25519Prefix, random.bytes(scalarBytes)]);
      return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
    }
    const numbers = Object.entries(newPoint()).map(([name, n]) => [name, n.toString('base64url')]);
    const key = { kty: 'EC', crv: 'P-256', ...Object.fromEntries(numbers) };
    return createPrivateKey({ key, format: 'jwk' });
  };
  return {
    generateKeyPairSync: (type: string, encodings: Encodings = {}) => {
      const key = newKey(type);
      return {
        privateKey: encoded(key, encodings.privateKeyEncoding),
        publicKey: encoded(createPublicKey(key), encodings.publicKeyEncoding),
      };
    },
    sign: (algorithm: string, data: Buffer, key: KeyObject): Buffer => {
      const secret = numberOf(Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url'));
      const digest = numberOf(createHash(algorithm).update(data).digest());
      const { d: nonce, x } = newPoint();
      const r = numberOf(x) % order;
      const s = (inverse(numberOf(nonce)) * (digest + r * secret)) % order;
      return derOf(0x30, Buffer.concat([derInteger(r), derInteger(s)]));
    },
  };
}
