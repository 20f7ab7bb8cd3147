/** How one client gets its events: their kinds depend on its API version, the framing on `Accept`. */
import { jsonLine, jsonType } from '../http/answer.ts';
import type { ApiRequest } from '../http/request.ts';
import type { ApiEvent } from './event.ts';

export interface EventFormat {
  readonly contentType: string;
  /** The text of an event; empty if the client's version does not have it. */
  event(event: ApiEvent): string;
  /** The text of any other value in the stream. */
  record(value: object): string;
}

const linesType = 'application/x-ndjson';
/** RFC 7464: a record separator precedes each value. */
const sequenceType = 'application/json-seq';
const streamTypes = [linesType, sequenceType, 'application/jsonl'];

/** The type that the header prefers among those it names. Wildcards choose nothing. */
function acceptedType(header: string): string | undefined {
  const offers = header.split(',').map((offer) => {
    const [type = '', ...parameters] = offer.split(';').map((part) => part.trim().toLowerCase());
    const weight = parameters.find((parameter) => parameter.startsWith('q='))?.slice(2);
    return { type, weight: Number(weight ?? 1) };
  });
  return offers
    .filter(({ type, weight }) => streamTypes.includes(type) && weight > 0)
    .sort((a, b) => b.weight - a.weight)[0]?.type;
}

export function eventFormatOf(request: ApiRequest): EventFormat {
  const isCurrent = request.asksFor('1.52');
  const accepted = request.speaks('1.52') ? acceptedType(request.header('accept')) : undefined;
  const contentType = accepted ?? (isCurrent ? linesType : jsonType);
  const hasImageCreation = request.speaks('1.46');
  const separator = contentType === sequenceType ? '\x1e' : '';
  const record = (value: object): string =>
    contentType === jsonType ? jsonLine(value) : `${separator}${JSON.stringify(value)}\n`;
  return {
    contentType,
    record,
    event: (event) => {
      if (!hasImageCreation && event.Type === 'image' && event.Action === 'create') return '';
      return record(event);
    },
  };
}
