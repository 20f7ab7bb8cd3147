/** Reads the files of the page. The build compresses them, and they take no memory until requested. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError, unlessMissing } from '#lib/errors';

/** This code runs from services/dashboard/ or, bundled, from dist/services/daemon/. */
export const assetsDirectory = join(
  import.meta.dirname,
  import.meta.url.endsWith('.ts') ? '../../dist/dashboard' : '../../dashboard',
);

export const pageName = 'index.html';

const contentTypes: ReadonlyMap<string, string> = new Map([
  ['html', 'text/html; charset=utf-8'],
  ['js', 'text/javascript; charset=utf-8'],
  ['css', 'text/css; charset=utf-8'],
  ['svg', 'image/svg+xml'],
]);

export interface Asset {
  readonly contentType: string;
  readonly cacheControl: string;
  readonly gzipped: Uint8Array;
}

/** Throws `not_found`. */
export async function readAsset(directory: string, name: string): Promise<Asset> {
  const contentType = contentTypes.get(/^[\w-]{1,64}\.(\w+)$/.exec(name)?.[1] ?? '');
  const unknown = `the dashboard has no file ${JSON.stringify(name)}`;
  if (contentType === undefined) throw new ShoalError('not_found', unknown);
  const isPage = name === pageName;
  // The other names contain a hash of the content.
  const cacheControl = isPage ? 'no-cache' : 'private, max-age=31536000, immutable';
  const gzipped = await unlessMissing(readFile(join(directory, `${name}.gz`)));
  if (gzipped !== undefined) return { contentType, cacheControl, gzipped };
  const advice = `the dashboard is missing from ${directory}: install Shoal again or, in a checkout, run "npm run build"`;
  throw new ShoalError('not_found', isPage ? advice : unknown);
}
