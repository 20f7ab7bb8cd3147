/** `takeover.json`: where the Docker Engine of a node in a takeover is. */
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { isObject, tryParseJson } from '#lib/objects';
import { takeoverFilePath } from '#services/shared/host/paths';
import { writeStateFile } from '../lock/write.ts';

export interface TakeoverFile {
  readonly dockerHost: string;
  readonly dockerRoot: string;
}

function parse(text: string): TakeoverFile | undefined {
  const json = tryParseJson(text);
  if (!isObject(json)) return undefined;
  const { dockerHost, dockerRoot } = json;
  const isWhole = typeof dockerHost === 'string' && typeof dockerRoot === 'string';
  return isWhole ? { dockerHost, dockerRoot } : undefined;
}

/** Returns undefined if the node takes part in no takeover. Throws `data_loss` for a damaged file. */
export async function readTakeoverFile(
  disk: Disk,
  dataRoot: string,
): Promise<TakeoverFile | undefined> {
  const path = takeoverFilePath(dataRoot);
  const content = await disk.read(path);
  if (content === undefined) return undefined;
  const file = parse(content.toString());
  if (file !== undefined) return file;
  const remedy = 'repeat "shoal takeover start" or "shoal takeover join" on this node';
  throw new ShoalError('data_loss', `${path} is damaged: ${remedy}`);
}

/** Rejects with `unavailable` if the file cannot be written. */
export function writeTakeoverFile(
  disk: Disk,
  dataRoot: string,
  { dockerHost, dockerRoot }: TakeoverFile,
): Promise<void> {
  const text = `${JSON.stringify({ dockerHost, dockerRoot }, null, 2)}\n`;
  return writeStateFile(disk, takeoverFilePath(dataRoot), text);
}
