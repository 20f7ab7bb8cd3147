/**
 * The version of the messages between nodes. Every call carries the versions that its sender
 * supports, and a server refuses callers with which it has none in common, before their request
 * changes anything. docs/internals/formats.md says when the numbers change.
 */
import { isShoalError, ShoalError } from '#lib/errors';

export interface ProtocolRange {
  readonly oldest: number;
  readonly newest: number;
}

export const ownProtocol: ProtocolRange = { oldest: 1, newest: 1 };

/** Docker Engines send no range: they support version 1. */
const unnamed: ProtocolRange = { oldest: 1, newest: 1 };

export const protocolHeader = 'shoal-protocol';

export function renderProtocol({ oldest, newest }: ProtocolRange): string {
  return `${oldest}-${newest}`;
}

/** A header in another form is from a future version, which must be told that it is too new. */
function parseProtocol(text: string | undefined): ProtocolRange {
  if (text === undefined) return unnamed;
  const [, oldest, newest] = /^(\d{1,9})-(\d{1,9})$/.exec(text) ?? [];
  if (oldest === undefined) {
    return { oldest: Number.POSITIVE_INFINITY, newest: Number.POSITIVE_INFINITY };
  }
  return { oldest: Number(oldest), newest: Number(newest) };
}

/** In the details of the refusal, so that a node reports it instead of only trying again. */
const details = { protocol: 'unknown' };

export function isProtocolRefusal(error: unknown): boolean {
  return isShoalError(error) && error.details.protocol === details.protocol;
}

/** Refuses a caller because of its version. */
export function versionRefusal(message: string): ShoalError {
  return new ShoalError('failed_precondition', message, { details });
}

/** The error for a caller with this header; undefined if both sides understand each other. */
export function protocolRefusal(
  header: string | undefined,
  own: ProtocolRange = ownProtocol,
): ShoalError | undefined {
  const caller = parseProtocol(header);
  if (caller.newest < own.oldest) {
    return versionRefusal(
      `shoald is too old for the node that it called: it supports protocol ${caller.newest}, and ` +
        `the other node needs ${own.oldest} or newer. Upgrade shoald`,
    );
  }
  if (caller.oldest > own.newest) {
    return versionRefusal(
      'shoald is too new for the node that it called, which supports protocols up to ' +
        `${own.newest}. Upgrade the other node first, managers before workers`,
    );
  }
  return undefined;
}
