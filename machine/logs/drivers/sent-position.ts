/**
 * Remembers how much of a container's log was sent, in a file beside the log. The file is not
 * synced: after a crash, the lines of the last moments are sent again.
 */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogPosition } from '../cursor.ts';
import type { RawPositions } from '../segments.ts';

/** The raw positions tell how much output was removed from the log before it could be sent. */
export type SentPosition = LogPosition & RawPositions;

const nothingSent: SentPosition = { segment: 0, offset: 0, stdout: 0, stderr: 0 };

function pathOf(folder: string): string {
  return join(folder, 'sent');
}

export async function loadSentPosition(folder: string): Promise<SentPosition> {
  try {
    const fields: unknown = JSON.parse(await readFile(pathOf(folder), 'utf8'));
    return { ...nothingSent, ...(fields as SentPosition) };
  } catch {
    // No file yet, or damaged by a power failure: send the log from its start.
    return nothingSent;
  }
}

export async function saveSentPosition(folder: string, position: SentPosition): Promise<void> {
  const path = pathOf(folder);
  try {
    await writeFile(`${path}.tmp`, JSON.stringify(position), { mode: 0o600 });
    await rename(`${path}.tmp`, path);
  } catch {
    // The disk is full or the container was removed: at worst, lines are sent twice.
  }
}
