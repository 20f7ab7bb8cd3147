/** The version of Shoal. */
import { readFile } from 'node:fs/promises';
import { unlessMissing } from './errors.ts';

/** Reads the version in package.json, one directory above this one (three above a bundle). */
export async function readVersion(): Promise<string> {
  for (const up of ['../package.json', '../../../package.json']) {
    const text = await unlessMissing(readFile(new URL(up, import.meta.url), 'utf8'));
    if (text !== undefined) return String(JSON.parse(text).version);
  }
  return 'unknown';
}
