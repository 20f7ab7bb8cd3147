/**
 * The format of the data directory as a whole. A daemon refuses a directory of a newer format before
 * it changes anything there. docs/internals/formats.md says when the number changes.
 */
import { join } from 'node:path';
import { writeDurable } from '#lib/disk/durable';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { tryParseJson } from '#lib/objects';

/** Version 0.1.0 wrote format 1 without this file. */
const dataFormat = 1;

interface FormatFile {
  readonly format: number;
  /** The newest version of shoald that used the directory in this format. */
  readonly writtenBy: string;
}

function parseFormat(text: string, path: string): FormatFile {
  const { format, writtenBy } = (tryParseJson(text) ?? {}) as Partial<FormatFile>;
  if (Number.isSafeInteger(format) && typeof writtenBy === 'string') {
    return { format: format as number, writtenBy };
  }
  throw new ShoalError(
    'data_loss',
    `${path} is damaged: remove it, unless a newer version of shoald has run on this machine`,
  );
}

/**
 * Call this before anything else uses the directory. Throws `failed_precondition` if a newer version
 * has written it in a format that this one cannot read.
 */
export async function claimDataRoot(dataRoot: string, version: string, log: Logger): Promise<void> {
  const path = join(dataRoot, 'format.json');
  const content = await systemDisk.read(path);
  const saved = content === undefined ? undefined : parseFormat(content.toString(), path);
  if (saved !== undefined && saved.format > dataFormat) {
    throw new ShoalError(
      'failed_precondition',
      `${dataRoot} was written by shoald ${saved.writtenBy} in format ${saved.format}, and shoald ` +
        `${version} reads formats up to ${dataFormat}: install version ${saved.writtenBy} or newer. ` +
        'Nothing was changed',
    );
  }
  if (saved?.format === dataFormat && saved.writtenBy === version) return;
  const text = `${JSON.stringify({ format: dataFormat, writtenBy: version })}\n`;
  // On a full disk the daemon still starts, and the next start writes the file.
  await writeDurable(systemDisk, path, text).catch((error: unknown) => {
    log.warn('the format of the data directory was not saved', { path, err: explain(error) });
  });
}
