/** Shared keys for DNS messages (TSIG, RFC 8945): their files, signing and verification. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { ShoalError } from '#lib/errors';
import { classAny, type DnsMessage, readName, record, uint16, wireName } from './dns-message.ts';

export interface TsigKey {
  readonly name: string;
  /** Such as `hmac-sha256`. */
  readonly algorithm: string;
  readonly secret: Buffer;
}

const typeTsig = 250;
/** The difference between the clocks that a server should accept. */
const fudgeSeconds = 300;
const timeBytes = 6;
const additionalCountAt = 10;
const nameLengthMax = 253;
const algorithms = ['sha1', 'sha224', 'sha256', 'sha384', 'sha512'].map((hash) => `hmac-${hash}`);

/**
 * A comment, a quoted string, punctuation, a word, or a stray character. `//` inside a word begins
 * no comment, because base64 may have it.
 */
const lexeme = /(?:#|\/\/)[^\r\n]*|\/\*.*?(?:\*\/|$)|[{};]|"([^"]*)"|((?:(?!\/\*)[^\s{};"#])+|")/gs;

/** Returns the name, algorithm and secret, as far as the text has them. */
function fieldsOf(text: string): readonly (string | undefined)[] {
  const words = [...text.matchAll(lexeme)].flatMap(([, quoted, bare]) => quoted ?? bare ?? []);
  if (words.length === 1) {
    const [secret, name, algorithm = 'hmac-sha256', ...more] = `${words[0]}`.split(':').reverse();
    return more.length > 0 ? [] : [name, algorithm, secret];
  }
  // The file is three pairs of a keyword and its value.
  if (words.length !== 6) return [];
  const values = new Map([0, 2, 4].map((at) => [words[at]?.toLowerCase(), words[at + 1]]));
  return [values.get('key'), values.get('algorithm'), values.get('secret')?.replace(/\s/g, '')];
}

function isBase64(text: string): boolean {
  return /^[A-Za-z0-9+/]{4,}={0,2}$/.test(text) && text.replaceAll('=', '').length % 4 !== 1;
}

/** Reads BIND's key file, or `[ALGORITHM:]NAME:SECRET`. Errors quote nothing of the text. */
export function parseTsigKey(text: string): TsigKey {
  const [name = '', given = '', secret = ''] = fieldsOf(text);
  const isName = name.length <= nameLengthMax && /^[\w-]{1,63}(?:\.[\w-]{1,63})*\.?$/.test(name);
  if (!isName || !isBase64(secret)) {
    const message = 'it is neither one key as tsig-keygen writes it nor [ALGORITHM:]NAME:BASE64';
    throw new ShoalError('invalid_argument', message);
  }
  const algorithm = given.toLowerCase().replace(/\.$/, '');
  if (!algorithms.includes(algorithm)) {
    throw new ShoalError('invalid_argument', `its algorithm is none of ${algorithms.join(', ')}`);
  }
  return { name: name.toLowerCase(), algorithm, secret: Buffer.from(secret, 'base64') };
}

/** `times` has the time and the fudge, `rest` the error and the other data. */
function macOf(key: TsigKey, signed: readonly Buffer[], times: Buffer, rest: Buffer): Buffer {
  const variables = [wireName(key.name), uint16(classAny, 0, 0), wireName(key.algorithm)];
  return createHmac(key.algorithm.slice('hmac-'.length), key.secret)
    .update(Buffer.concat([...signed, ...variables, times, rest]))
    .digest();
}

function withAdditional(message: Buffer, change: number): Buffer {
  const copy = Buffer.from(message);
  copy.writeUInt16BE(copy.readUInt16BE(additionalCountAt) + change, additionalCountAt);
  return copy;
}

/** The signature of an answer also covers `requestMac`. */
export function signMessage(
  message: Buffer,
  key: TsigKey,
  nowMs: number,
  requestMac?: Buffer,
): { readonly signed: Buffer; readonly mac: Buffer } {
  const times = Buffer.concat([Buffer.alloc(timeBytes), uint16(fudgeSeconds)]);
  times.writeUIntBE(Math.floor(nowMs / 1000), 0, timeBytes);
  const rest = uint16(0, 0);
  const prefix = requestMac === undefined ? [] : [uint16(requestMac.length), requestMac];
  const mac = macOf(key, [...prefix, message], times, rest);
  const id = message.subarray(0, 2);
  const data = Buffer.concat([wireName(key.algorithm), times, uint16(mac.length), mac, id, rest]);
  const tsig = record({ name: key.name, type: typeTsig, recordClass: classAny, ttl: 0, data });
  return { signed: Buffer.concat([withAdditional(message, 1), tsig]), mac };
}

export interface Signature {
  readonly mac: Buffer;
  /** Why the sender has rejected the signature of the request; 0 if it has not. */
  readonly error: number;
  readonly isValid: boolean;
}

/** Undefined if the message is not signed. Throws `RangeError` if it is cut off. */
export function signatureOf(
  { bytes, records }: DnsMessage,
  key: TsigKey,
  requestMac?: Buffer,
): Signature | undefined {
  const last = records.at(-1);
  if (last?.type !== typeTsig) return undefined;
  const timesAt = readName(bytes, last.dataAt).end;
  const macAt = timesAt + timeBytes + 4;
  const mac = bytes.subarray(macAt, macAt + bytes.readUInt16BE(macAt - 2));
  const rest = bytes.subarray(macAt + mac.length + 2, last.end);
  const prefix = requestMac === undefined ? [] : [uint16(requestMac.length), requestMac];
  const unsigned = withAdditional(bytes.subarray(0, last.start), -1);
  const expected = macOf(key, [...prefix, unsigned], bytes.subarray(timesAt, macAt - 2), rest);
  const isValid = mac.length === expected.length && timingSafeEqual(mac, expected);
  return { mac, error: rest.readUInt16BE(0), isValid };
}
