/** `/shoal/v1/cluster`: saves the whole cluster to one encrypted file and restores it. */

import { Readable } from 'node:stream';
import { ShoalError } from '#lib/errors';
import { readAtMost } from '#lib/read-at-most';
import { type Answer, fileStream, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { backupBytesMax } from '../../limits.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

/** Carries the passphrase in base64, because a header cannot hold every character. */
const passphraseHeader = 'shoal-passphrase';

function passphraseOf(request: ApiRequest): string {
  const text = request.header(passphraseHeader);
  if (text !== '') return Buffer.from(text, 'base64').toString();
  const message = 'send the passphrase of the backup, base64, in the Shoal-Passphrase header';
  throw new ShoalError('invalid_argument', message);
}

async function backup({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const bytes = await backend.swarm.backup(passphraseOf(request), request.signal);
  return fileStream(Readable.from([bytes]), 'application/octet-stream');
}

async function readBackup(request: ApiRequest): Promise<Uint8Array> {
  const bytes = await readAtMost(request.body, backupBytesMax);
  if (bytes !== undefined) return bytes;
  const message = `the backup is larger than ${backupBytesMax} bytes: it is not a backup of Shoal`;
  throw new ShoalError('invalid_argument', message);
}

async function restore({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const passphrase = passphraseOf(request);
  const NodeID = await backend.swarm.restore({
    listenAddr: request.text('listenAddr'),
    advertiseAddr: request.text('advertiseAddr'),
    file: await readBackup(request),
    passphrase,
  });
  return json({ NodeID });
}

export const backupRoutes: Routes = [
  route('POST', '/shoal/v1/cluster/backup', backup, {
    role: 'admin',
    description: "Returns a backup of the cluster's state.",
  }),
  route('POST', '/shoal/v1/cluster/restore', restore, {
    role: 'admin',
    description: 'Creates a swarm on this node from a backup.',
  }),
];
