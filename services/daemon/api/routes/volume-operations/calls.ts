/** What the routes for backups and moves have in common. */
import { shortened } from '#lib/text/printable';
import type { ClusterCallOptions } from '../../backend.ts';
import { invalidJson } from '../../convert/codec.ts';
import { Reader } from '../../convert/reader.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';

/** The leader may have to wait for a prune, and then list thousands of snapshots far away. */
const repositoryDeadlineMs = 10 * 60_000;

/** For calls in which the leader runs restic. */
export function repositoryCallOptions(request: ApiRequest): ClusterCallOptions {
  return { ...callOptions(request), deadlineMs: repositoryDeadlineMs };
}

/**
 * Reads a body that may be absent. It refuses other fields, because a restore with a misspelled
 * `DryRun` or `At` would replace data.
 */
export async function readFields(request: ApiRequest, fields: readonly string[]): Promise<Reader> {
  const body = new Reader(await request.json(), '');
  const known = new Set(fields.map((field) => field.toLowerCase()));
  const unknown = body.names.find((name) => !known.has(name.toLowerCase()));
  if (unknown === undefined) return body;
  throw invalidJson(shortened(unknown, 64), `unknown field: want ${fields.join(', ')}`);
}
