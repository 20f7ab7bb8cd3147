/** The node's settings for registries. */
import { ShoalError } from '#lib/errors';
import type { CredentialHelperRule } from './node-logins.ts';
import { maskPassword, type ProxySettings } from './transport/proxy.ts';

export interface RegistrySettings {
  /** `host[:port]` or CIDR blocks that may use plain HTTP. Loopback always may. */
  readonly insecure: readonly string[];
  /** URLs of mirrors that are tried before Docker Hub. */
  readonly mirrors: readonly string[];
  /** The first rule that matches a registry and a stack applies. */
  readonly credentialHelpers: readonly CredentialHelperRule[];
  /** Checked at first use, because proxies in the environment may be meant for other programs. */
  readonly proxies: ProxySettings;
  /**
   * Directories with a subdirectory per registry, `HOST[:PORT]`, with `*.crt`, `*.cert` and
   * `*.key`.
   */
  readonly certificateFolders: readonly string[];
  /**
   * The file with the CA certificates that the node trusts; empty for the distribution's default.
   */
  readonly authoritiesFile: string;
}

/** Docker's directory, so that certificates for Docker work here, too, and our own. */
const certificateFolders = ['/etc/docker/certs.d', '/etc/shoal/certs.d'];

function checkMirror(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isPlain = url?.pathname === '/' && `${url.search}${url.hash}${url.username}` === '';
  if (isPlain && (url.protocol === 'https:' || url.protocol === 'http:')) return url.origin;
  const message = `registry mirror ${JSON.stringify(maskPassword(text))} is not usable: want https://host[:port]`;
  throw new ShoalError('invalid_argument', message);
}

/** Fills in the defaults. Errors: invalid_argument for an invalid mirror. */
export function registrySettings(given: Partial<RegistrySettings> = {}): RegistrySettings {
  return {
    insecure: given.insecure ?? [],
    mirrors: (given.mirrors ?? []).map(checkMirror),
    credentialHelpers: given.credentialHelpers ?? [],
    proxies: given.proxies ?? { http: '', https: '', none: '' },
    certificateFolders: given.certificateFolders ?? certificateFolders,
    authoritiesFile: given.authoritiesFile ?? '',
  };
}
