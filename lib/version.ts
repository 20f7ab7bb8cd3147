/** The version of Shoal. */
import { existsSync, readFileSync } from 'node:fs';

/** Reads the version in package.json, one directory above this one (three above a bundle). */
export function readVersion(): string {
  for (const up of ['../package.json', '../../../package.json']) {
    const file = new URL(up, import.meta.url);
    if (existsSync(file)) return String(JSON.parse(readFileSync(file, 'utf8')).version);
  }
  return 'unknown';
}
