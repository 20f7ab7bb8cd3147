/** Routes, backends and certificates for tests of the proxy. */
import { seededRandom } from '#lib/random';
import { createRoot, issueLeaf } from '#lib/tls/certificate';
import { generateKey, privateKeyOf, publicKeyDer } from '#lib/tls/keys';
import { nothingToServe } from '../nothing.ts';
import type { EdgeBackend, EdgeDesired, EdgeRoute } from '../types.ts';

const random = seededRandom(1);
const validity = { notBeforeMs: Date.UTC(2020, 0), notAfterMs: Date.UTC(2120, 0) };
const root = createRoot(generateKey(), { commonName: 'test root' }, validity, random);

export function backendOf(taskId: string, rest: Partial<EdgeBackend> = {}): EdgeBackend {
  const usual = { address: '127.0.0.1', port: 8080, source: '', weight: 1, isPreview: false };
  return { taskId, ...usual, ...rest };
}

/** `key` is `HOST` or `HOST/PATH`. */
export function routeOf(
  key: string,
  backends: readonly EdgeBackend[] = [],
  rest: Partial<EdgeRoute> = {},
): EdgeRoute {
  const [host = ''] = key.split('/');
  const usual = { isH2c: false, allowsHttp: false, mayRepeat: true, previewToken: '' };
  const plain = {
    owner: 'service',
    options: undefined,
    lots: [],
    previewLots: [],
    hold: undefined,
  };
  return { host, path: key.slice(host.length), backends, ...usual, ...plain, ...rest };
}

export function desiredOf(
  routes: readonly EdgeRoute[],
  rest: Partial<EdgeDesired> = {},
): EdgeDesired {
  return { ...nothingToServe, routes, ...rest };
}

export function certificateFor(
  host: string,
  commonName: string = host,
  key: string = generateKey(),
): { readonly chain: string; readonly key: string } {
  const publicKey = publicKeyDer(privateKeyOf(key));
  const content = { ...validity, subject: { commonName }, names: [host], publicKey };
  return { chain: issueLeaf(content, root, random) + root.certPem, key };
}
