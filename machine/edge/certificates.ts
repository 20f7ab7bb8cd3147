/** Checks the certificates of routes and keeps their files. */
import { createPrivateKey, type KeyObject } from 'node:crypto';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOf } from '#lib/errors';
import type { Random } from '#lib/random';
import { sha256Hex } from '#lib/sha256';
import { createRoot, issueLeaf, parseCertificate } from '#lib/tls/certificate';
import { generateKey, publicKeyDer } from '#lib/tls/keys';
import { dersOf, pemOf } from '#lib/tls/pem';
import { isHost, quoted } from './accept.ts';
import { certificateDirectory, certificateFile } from './config.ts';
import type { EdgeDesired, Omission } from './types.ts';

const dayMs = 86_400_000;
const defaultLifetimeMs = 3650 * dayMs;

interface Pair {
  readonly chain: string;
  readonly key: string;
}

/** Encodes the pair again, so that no other text reaches HAProxy. Throws with the reason. */
export function bundleOf({ chain, key }: Pair): string {
  const certificates = dersOf('CERTIFICATE', chain).map((der) => pemOf('CERTIFICATE', der));
  const [leaf] = certificates.map(parseCertificate);
  if (leaf === undefined) throw new Error('it contains no certificate in PEM form');
  let privateKey: KeyObject;
  try {
    privateKey = createPrivateKey({ key, passphrase: '' });
  } catch {
    throw new Error('its key is not an unencrypted private key in PEM form');
  }
  if (!leaf.checkPrivateKey(privateKey)) throw new Error('its key belongs to another certificate');
  return certificates.join('') + privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}

/** A certificate for unknown names, which no client trusts. */
export function throwAwayBundle(nowMs: number, random: Random): string {
  const validity = { notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + defaultLifetimeMs };
  const root = createRoot(generateKey(), { commonName: 'Shoal' }, validity, random);
  const subject = { commonName: 'Shoal has no certificate for this name' };
  const key = generateKey();
  const publicKey = publicKeyDer(createPrivateKey(key));
  // For a root's own certificate, Chromium shows a protocol error instead of its usual warning.
  return issueLeaf({ ...validity, subject, names: [], publicKey }, root, random) + key;
}

interface Entry {
  readonly digest: string;
  /** Saves computing the digest again. */
  pair?: Pair;
  /** If it is set, the host has no file. */
  problem?: string;
}

export class CertificateFiles {
  readonly #directory: string;
  readonly #entries = new Map<string, Entry>();
  #hasRemovedStrays = false;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Takes over the files of an earlier daemon. */
  adopt(digests: ReadonlyMap<string, string>): void {
    for (const [host, digest] of digests) this.#entries.set(host, { digest });
  }

  /** Makes the files match `wanted`. Resolves to the contents of those that it wrote, by host. */
  async write(wanted: EdgeDesired['certificates']): Promise<Map<string, string>> {
    const written = new Map<string, string>();
    for (const host of this.#entries.keys()) {
      if (wanted.has(host)) continue;
      await rm(this.#path(host), { force: true });
      this.#entries.delete(host);
    }
    for (const [host, pair] of wanted) {
      const known = this.#entries.get(host);
      if (known?.pair?.chain === pair.chain && known.pair.key === pair.key) continue;
      const digest = sha256Hex(`${pair.chain}\0${pair.key}`);
      if (known?.digest === digest) {
        known.pair = pair;
        continue;
      }
      this.#entries.delete(host);
      const { bundle, problem } = check(host, pair);
      if (bundle === undefined) await rm(this.#path(host), { force: true });
      else await writeFile(this.#path(host), bundle, { mode: 0o600 });
      if (bundle !== undefined) written.set(host, bundle);
      this.#entries.set(host, { digest, pair, ...(problem === undefined ? {} : { problem }) });
    }
    if (!this.#hasRemovedStrays) await this.#removeStrays();
    return written;
  }

  /** The usable certificates, by host. */
  digests(): Map<string, string> {
    const usable = [...this.#entries].filter(([, { problem }]) => problem === undefined);
    return new Map(usable.map(([host, { digest }]) => [host, digest]));
  }

  problems(): Omission[] {
    return [...this.#entries].flatMap(([host, { problem }]) =>
      problem === undefined
        ? []
        : { host, message: `the certificate of ${quoted(host)} is not served: ${problem}` },
    );
  }

  /** Leaves out the certificates that HAProxy's errors name. Resolves to whether there was one. */
  async rejectNamed(alerts: readonly string[]): Promise<boolean> {
    let isAnyNamed = false;
    for (const [host, entry] of this.#entries) {
      const file = certificateFile(host);
      const alert = alerts.find((text) => text.includes(file));
      if (alert === undefined || entry.problem !== undefined) continue;
      const reason = alert.slice(alert.lastIndexOf(' : ') + 1).trim();
      entry.problem = `HAProxy refuses it (is its key or signature too weak?): ${reason}`;
      await rm(this.#path(host), { force: true });
      isAnyNamed = true;
    }
    return isAnyNamed;
  }

  /** A daemon that was killed may have left keys that no host needs. */
  async #removeStrays(): Promise<void> {
    const needed = new Set([...this.digests().keys()].map(certificateFile));
    for (const name of await readdir(join(this.#directory, certificateDirectory))) {
      const file = `${certificateDirectory}/${name}`;
      if (!needed.has(file)) await rm(join(this.#directory, file), { force: true });
    }
    this.#hasRemovedStrays = true;
  }

  #path(host: string): string {
    return join(this.#directory, certificateFile(host));
  }
}

function check(host: string, pair: Pair): { readonly bundle?: string; readonly problem?: string } {
  if (!isHost(host)) return { problem: 'its host is not a DNS name in lower case' };
  try {
    return { bundle: bundleOf(pair) };
  } catch (error) {
    return { problem: messageOf(error) };
  }
}
