/**
 * Parses queries and renders answers. Only the question of a message is decoded. Forwarded messages
 * lose some EDNS options, and otherwise stay as they are, so that unknown records are kept.
 */
import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  decode,
  encode,
  type Question,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from 'dns-packet';
import {
  labelBytesMax,
  plainUdpAnswerBytesMax,
  queryBytesMax,
  tcpMessageBytesMax,
  udpAnswerBytesMax,
} from './limits.ts';
import type { ResolvedRecord } from './types.ts';

export const responseCodes = {
  success: 0,
  malformed: 1,
  serverFailure: 2,
  noSuchName: 3,
  notImplemented: 4,
} as const;

export type Transport = 'udp' | 'tcp';

export interface Query {
  readonly id: number;
  /** As sent, in the original case. */
  readonly question: Question;
  readonly isRecursionDesired: boolean;
  readonly hasEdns: boolean;
  /** The largest answer that the client accepts. */
  readonly answerBytesMax: number;
  /** The whole message. */
  readonly bytes: Buffer;
}

export type Incoming =
  | { readonly kind: 'query'; readonly query: Query }
  /** A query that is refused, and the answer. */
  | { readonly kind: 'refused'; readonly answer: Buffer }
  /** Not a query; gets no answer. */
  | { readonly kind: 'malformed' };

const headerBytes = 12;
const questionCountAt = 4;
const additionalCountAt = 10;
/** Type and class. */
const questionTailBytes = 4;
/** Type, class, time to live and the length of the data. */
const recordHeadBytes = 10;
const ednsType = 41;
/** SIG(0) and TSIG. */
const signatureTypes = [24, 250];
/** The code and the length of an EDNS option. */
const optionHeadBytes = 4;
/** The client's subnet (RFC 7871) and extended errors (RFC 8914) are meant for the far end. */
const forwardedOptions = [8, 15];
const opcodeMask = 0x7800;
const responseBit = 0x8000;
const recursionDesiredBit = 0x0100;
const codeMask = 0x000f;

export function readQuery(bytes: Buffer, transport: Transport): Incoming {
  if (bytes.length < headerBytes) return { kind: 'malformed' };
  const flags = bytes.readUInt16BE(2);
  if ((flags & responseBit) !== 0) return { kind: 'malformed' };
  if ((flags & opcodeMask) !== 0) {
    return { kind: 'refused', answer: bareAnswer(bytes, responseCodes.notImplemented) };
  }
  if (bytes.length > queryBytesMax || bytes.readUInt16BE(questionCountAt) !== 1) {
    return { kind: 'refused', answer: bareAnswer(bytes, responseCodes.malformed) };
  }
  const questionEnd = endOfName(bytes, headerBytes) + questionTailBytes;
  const question = questionEnd <= bytes.length ? decodeQuestion(bytes, questionEnd) : undefined;
  if (question === undefined) return { kind: 'malformed' };
  const edns = recordsFrom(bytes, questionEnd).find(({ type }) => type === ednsType);
  // In place of a class, the EDNS record says how much the client accepts.
  const announcedBytes = edns && bytes.readUInt16BE(edns.head + 2);
  const query: Query = {
    id: bytes.readUInt16BE(0),
    question,
    isRecursionDesired: (flags & recursionDesiredBit) !== 0,
    hasEdns: edns !== undefined,
    answerBytesMax: answerBytesMax(transport, announcedBytes),
    bytes,
  };
  return { kind: 'query', query };
}

function answerBytesMax(transport: Transport, announced: number | undefined): number {
  if (transport === 'tcp') return tcpMessageBytesMax;
  if (announced === undefined) return plainUdpAnswerBytesMax;
  return Math.min(Math.max(announced, plainUdpAnswerBytesMax), udpAnswerBytesMax);
}

/**
 * Decodes only the question. The decoder trusts the record counts in the header and follows
 * compressed names, so a few bytes could keep it busy for milliseconds.
 */
function decodeQuestion(bytes: Buffer, end: number): Question | undefined {
  const alone = Buffer.from(bytes.subarray(0, end));
  alone.fill(0, questionCountAt + 2, headerBytes);
  try {
    return decode(alone).questions?.[0];
  } catch {
    // Any error of the decoder means that the bytes are not DNS.
    return undefined;
  }
}

/** The offset after the name at `start`, or past the message when the name does not end in it. */
function endOfName(bytes: Buffer, start: number): number {
  let at = start;
  for (let length = bytes[at]; length !== undefined; length = bytes[at]) {
    if (length === 0) return at + 1;
    // A compressed name continues elsewhere. That is invalid in the question, which comes first.
    if (length > labelBytesMax) return start === headerBytes ? bytes.length : at + 2;
    at += length + 1;
  }
  return bytes.length;
}

interface RecordPlace {
  readonly type: number;
  /** The offset of the type, which follows the name. */
  readonly head: number;
  readonly end: number;
}

/** Finds the whole records from `start` on, without trusting the header's counts. */
function recordsFrom(bytes: Buffer, start: number): RecordPlace[] {
  const records: RecordPlace[] = [];
  for (let at = start; ;) {
    const head = endOfName(bytes, at);
    if (head + recordHeadBytes > bytes.length) return records;
    at = head + recordHeadBytes + bytes.readUInt16BE(head + recordHeadBytes - 2);
    if (at > bytes.length) return records;
    records.push({ type: bytes.readUInt16BE(head), head, end: at });
  }
}

/**
 * Removes cookies and all unknown options, because EDNS options belong to one hop (RFC 6891). Once
 * c-ares has got a cookie from a server, it drops the answers without one, such as our own. A signed
 * message stays, because a change would make it invalid.
 */
export function withoutHopOptions(message: Buffer): Buffer {
  const hasQuestion = message.readUInt16BE(questionCountAt) > 0;
  const start = hasQuestion ? endOfName(message, headerBytes) + questionTailBytes : headerBytes;
  const records = recordsFrom(message, start);
  const edns = records.find(({ type }) => type === ednsType);
  if (edns === undefined || records.some(({ type }) => signatureTypes.includes(type))) {
    return message;
  }
  const optionsAt = edns.head + recordHeadBytes;
  const kept = keptOptions(message.subarray(optionsAt, edns.end));
  if (optionsAt + kept.length === edns.end) return message;
  const result = Buffer.concat([message.subarray(0, optionsAt), kept]);
  result.writeUInt16BE(kept.length, optionsAt - 2);
  // Later records are optional, and moving them would break the pointers in their compressed names.
  const dropped = records.length - 1 - records.indexOf(edns);
  const count = message.readUInt16BE(additionalCountAt) - dropped;
  result.writeUInt16BE(Math.max(count, 0), additionalCountAt);
  return result;
}

function keptOptions(options: Buffer): Buffer {
  const kept: Buffer[] = [];
  for (let at = 0; at + optionHeadBytes <= options.length;) {
    const end = at + optionHeadBytes + options.readUInt16BE(at + 2);
    const isKept = end <= options.length && forwardedOptions.includes(options.readUInt16BE(at));
    if (isKept) kept.push(options.subarray(at, end));
    at = end;
  }
  return Buffer.concat(kept);
}

/** An answer that consists of the header only. */
function bareAnswer(query: Buffer, code: number): Buffer {
  const answer = Buffer.alloc(headerBytes);
  const flags = query.readUInt16BE(2);
  const kept = flags & (opcodeMask | recursionDesiredBit);
  answer.writeUInt16BE(query.readUInt16BE(0), 0);
  answer.writeUInt16BE(responseBit | kept | code, 2);
  return answer;
}

/** Renders an answer with as many records as fit, marked as truncated when some are missing. */
export function renderAnswer(
  query: Query,
  code: number,
  records: readonly ResolvedRecord[] = [],
): Buffer {
  const whole = encodeRecords(query, code, records, true);
  if (whole.length <= query.answerBytesMax) return whole;
  const bare = encodeRecords(query, code, records, false);
  if (bare.length <= query.answerBytesMax) return bare;
  let fitting = 0;
  for (let tooMany = records.length; tooMany - fitting > 1;) {
    const count = Math.floor((fitting + tooMany) / 2);
    const bytes = encodeRecords(query, code, records.slice(0, count), false);
    if (bytes.length <= query.answerBytesMax) fitting = count;
    else tooMany = count;
  }
  return truncated(encodeRecords(query, code, records.slice(0, fitting), false));
}

function encodeRecords(
  query: Query,
  code: number,
  records: readonly ResolvedRecord[],
  withAddresses: boolean,
): Buffer {
  const { question } = query;
  const extras = withAddresses ? records.flatMap(addressesOfTarget) : [];
  const message = encode({
    type: 'response',
    id: query.id,
    flags:
      AUTHORITATIVE_ANSWER |
      RECURSION_AVAILABLE |
      (query.isRecursionDesired ? RECURSION_DESIRED : 0) |
      code,
    questions: [question],
    answers: records.map((record) => toAnswer(question.name, record)),
    additionals: query.hasEdns ? [...extras, ednsRecord] : extras,
  });
  // A single record always fits.
  return records.length < 2 ? message : compressed(message, records.length);
}

/**
 * Replaces the name of each answer by a pointer to the question (RFC 1035, 4.1.4), which dns-packet
 * does not do. musl before 1.2.4 has no TCP, and sees only the records that fit into 512 bytes.
 */
function compressed(message: Buffer, answers: number): Buffer {
  let root = headerBytes;
  while (message[root] !== 0) root += 1 + message.readUInt8(root);
  const nameBytes = root + 1 - headerBytes;
  const pointer = Buffer.of(0xc0, headerBytes);
  // Type and class follow each name. In an answer, the TTL and the length of the data follow these.
  let at = headerBytes + nameBytes + 4;
  const parts = [message.subarray(0, at)];
  for (let left = answers; left > 0; left--) {
    const start = at + nameBytes;
    at = start + 10 + message.readUInt16BE(start + 8);
    parts.push(pointer, message.subarray(start, at));
  }
  return Buffer.concat([...parts, message.subarray(at)]);
}

function toAnswer(name: string, record: ResolvedRecord): Answer {
  const { ttl } = record;
  return record.type === 'SRV'
    ? { name, ttl, type: 'SRV', data: record.data }
    : { name, ttl, type: record.type, data: record.data };
}

function addressesOfTarget(record: ResolvedRecord): Answer[] {
  if (record.type !== 'SRV') return [];
  const { ttl, data } = record;
  return record.addresses.map((address) => ({
    name: data.target,
    ttl,
    type: address.includes(':') ? ('AAAA' as const) : ('A' as const),
    data: address,
  }));
}

const ednsRecord: Answer = {
  type: 'OPT',
  name: '.',
  udpPayloadSize: udpAnswerBytesMax,
  extendedRcode: 0,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
};

function truncated(answer: Buffer): Buffer {
  answer.writeUInt16BE(answer.readUInt16BE(2) | TRUNCATED_RESPONSE, 2);
  return answer;
}

/** The query for an upstream, with an id that an attacker cannot guess. */
export function withId(bytes: Buffer, id: number): Buffer {
  const copy = Buffer.from(bytes);
  copy.writeUInt16BE(id, 0);
  return copy;
}

/** Whether the message answers the query: same id, same question. */
export function isAnswerTo(sent: Buffer, received: Buffer): boolean {
  if (received.length < headerBytes || received.readUInt16BE(0) !== sent.readUInt16BE(0)) {
    return false;
  }
  if ((received.readUInt16BE(2) & responseBit) === 0) return false;
  // Some servers omit the question when they refuse a query.
  if (received.readUInt16BE(4) === 0) return codeOf(received) !== responseCodes.success;
  const sentQuestion = questionText(sent);
  return sentQuestion !== undefined && sentQuestion === questionText(received);
}

/** The question's bytes in lower case, because an upstream may change the case. */
function questionText(message: Buffer): string | undefined {
  let at = headerBytes;
  for (let length = message[at]; length !== undefined && length !== 0; length = message[at]) {
    if (length > labelBytesMax) return undefined;
    at += length + 1;
  }
  const end = at + 1 + 4;
  if (end > message.length) return undefined;
  return message.subarray(headerBytes, end).toString('latin1').toLowerCase();
}

export function codeOf(answer: Buffer): number {
  return answer.readUInt16BE(2) & codeMask;
}

/** The upstream's answer with the client's id, truncated when it is too large for the client. */
export function renderForwarded(query: Query, answer: Buffer): Buffer {
  const copy = withId(withoutHopOptions(answer), query.id);
  if (copy.length <= query.answerBytesMax) return copy;
  return truncated(encodeRecords(query, codeOf(answer), [], false));
}
