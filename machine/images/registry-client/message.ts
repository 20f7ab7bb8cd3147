/** Reads the reason that a registry, its token server or a proxy gives for a refusal. */

import type { HttpResponse } from '#lib/http/client';
import { tryParseJson } from '#lib/objects';
import { printable } from '#lib/text/printable';
import { HttpFailure } from './transport/failure.ts';
import { readAll } from './transport/http.ts';

/** Enough for any such reason. */
const messageBytesMax = 64 * 1024;

interface ErrorDocument {
  readonly errors?: unknown;
  /** Token servers and proxies use these instead of `errors`. */
  readonly details?: unknown;
  readonly message?: unknown;
}

function textsOf({ errors, details, message }: ErrorDocument): readonly unknown[] {
  if (!Array.isArray(errors)) return [details ?? message];
  return errors.map(
    (entry?: { message?: unknown; code?: unknown }) => entry?.message || entry?.code,
  );
}

function messageOf(text: string): string {
  const parsed = tryParseJson(text) as ErrorDocument | null | undefined;
  if (parsed === undefined) return text.startsWith('<') ? '' : printable(text, 300);
  const messages = textsOf(parsed ?? {}).filter((each) => typeof each === 'string' && each !== '');
  return printable(messages.join('; '));
}

/**
 * Returns the reason in the body as one line. It is empty for an HTML page, and for a body that
 * breaks off: the status is then the better reason.
 */
export async function readMessage(response: HttpResponse): Promise<string> {
  try {
    return messageOf((await readAll(response, messageBytesMax)).toString('utf8').trim());
  } catch (error) {
    if (error instanceof HttpFailure) return '';
    throw error;
  }
}
