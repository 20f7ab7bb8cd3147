/** Reads a server's certificate, its intermediates and its key from one file of PEM blocks. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { invalid } from '#lib/errors';
import type { Validity } from './certificate.ts';
import { dersOf } from './pem.ts';

/** It expires with the server's certificate or with that one's issuer, whichever ends first. */
export interface Bundle extends Validity {
  /** PEM: the server's certificate, then each issuer, without the root. */
  readonly chain: string;
  /** PKCS #8 in PEM. */
  readonly key: string;
  /** The DNS names of the server's certificate, in lower case. */
  readonly names: readonly string[];
  /** Whether the issuer ends before the server's certificate. */
  readonly endsWithIssuer: boolean;
  /**
   * Set if the issuer of the server's certificate is not in the file. It is `published` if
   * the certificate says where to download it, as those of public authorities do.
   */
  readonly missingIssuer: 'published' | 'unknown' | undefined;
}

/** Public authorities send two or three. */
const certificatesMax = 10;
/** Every node gets each chain. One with a hundred names and RSA keys has about 10 KiB. */
const chainCharsMax = 32_768;
const rsaBitsMin = 2_048;
const curves: readonly string[] = ['prime256v1', 'secp384r1', 'secp521r1'];
const keyForms = [
  { label: 'PRIVATE KEY', type: 'pkcs8' },
  { label: 'RSA PRIVATE KEY', type: 'pkcs1' },
  { label: 'EC PRIVATE KEY', type: 'sec1' },
] as const;

/**
 * PEM is ASCII, so dropping the zero bytes reads UTF-16 with or without a byte-order mark, and
 * files that were joined from parts in different encodings.
 */
export function pemText(bytes: Uint8Array): string {
  return Buffer.from(bytes.filter((byte) => byte !== 0)).toString('latin1');
}

/** Throws `invalid_argument` if there is no certificate, a damaged one, or more than `countMax`. */
export function readCertificates(text: string, countMax: number): X509Certificate[] {
  const ders = dersOf('CERTIFICATE', text);
  const begun = text.split('-----BEGIN CERTIFICATE-----').length - 1;
  if (begun === 0) {
    throw invalid('it has no certificate in PEM form (convert DER or PKCS #12 with openssl)');
  }
  if (begun > countMax) throw invalid(`it has ${begun} certificates, ${countMax} are allowed`);
  if (ders.length < begun) throw invalid('one of its certificates is cut off or damaged');
  return ders.map((der, index) => {
    try {
      return new X509Certificate(der);
    } catch {
      throw invalid(`its certificate number ${index + 1} is damaged`);
    }
  });
}

function readKey(text: string): KeyObject {
  if (text.includes('BEGIN ENCRYPTED PRIVATE KEY') || text.includes('Proc-Type: 4,ENCRYPTED')) {
    throw invalid('its key has a passphrase: remove that with "openssl pkey -in KEY"');
  }
  const [found, ...others] = keyForms.flatMap(({ label, type }) =>
    dersOf(label, text).map((key) => ({ key, type })),
  );
  if (found === undefined) {
    throw invalid('it has no complete private key: join the certificates and the key in one file');
  }
  if (others.length > 0) throw invalid(`it has ${others.length + 1} private keys instead of one`);
  try {
    return createPrivateKey({ ...found, format: 'der' });
  } catch {
    throw invalid('its private key is damaged');
  }
}

function isUsable({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): boolean {
  if (type === 'rsa') return (details?.modulusLength ?? 0) >= rsaBitsMin;
  return type === 'ec' && curves.includes(details?.namedCurve ?? '');
}

export function hasIssued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function missingIssuerOf(
  leaf: X509Certificate,
  all: readonly X509Certificate[],
): Bundle['missingIssuer'] {
  if (leaf.subject === leaf.issuer || all.some((one) => hasIssued(one, leaf))) return undefined;
  return leaf.infoAccess?.includes('CA Issuers') ? 'published' : 'unknown';
}

/** `all` has the certificate that ends last at its start. */
function chainFrom(leaf: X509Certificate, all: readonly X509Certificate[]): X509Certificate[] {
  const chain = [leaf];
  // The loop also visits the certificates that it appends.
  for (const last of chain) {
    const issuer = all.find(
      (one) => !chain.includes(one) && one.subject !== one.issuer && hasIssued(one, last),
    );
    if (issuer !== undefined) chain.push(issuer);
  }
  return chain;
}

/**
 * Takes the blocks in any order, and ignores text between them. Throws `invalid_argument`; the
 * message begins with "it" or "its" and quotes nothing of the file.
 */
export function readBundle(text: string): Bundle {
  const certificates = readCertificates(text, certificatesMax);
  const key = readKey(text);
  if (!isUsable(key)) {
    throw invalid(
      `its key is neither RSA of at least ${rsaBitsMin} bits nor ECDSA on P-256, P-384 or P-521`,
    );
  }
  // A renewed certificate or intermediate may have been appended to the old one.
  certificates.sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  const leaf = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (leaf === undefined) throw invalid('its private key belongs to none of its certificates');
  const links = chainFrom(leaf, certificates);
  const chain = links.join('');
  // Further links do not count: clients may know a root that makes them needless.
  const [endMs, issuerEndMs] = [Date.parse(leaf.validTo), Date.parse((links[1] ?? leaf).validTo)];
  if (chain.length > chainCharsMax) throw invalid(`its chain has over ${chainCharsMax} bytes`);
  const names = (leaf.subjectAltName ?? '')
    .split(', ')
    .filter((name) => name.startsWith('DNS:'))
    .map((name) => name.slice('DNS:'.length).toLowerCase());
  return {
    chain,
    key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
    names,
    notBeforeMs: Date.parse(leaf.validFrom),
    notAfterMs: Math.min(endMs, issuerEndMs),
    endsWithIssuer: issuerEndMs < endMs,
    missingIssuer: missingIssuerOf(leaf, certificates),
  };
}

/** A wildcard stands for one label. A `host` that is a wildcard needs that very name. */
export function coversHost({ names }: Pick<Bundle, 'names'>, host: string): boolean {
  const dot = host.indexOf('.');
  return names.includes(host) || (dot > 0 && names.includes(`*${host.slice(dot)}`));
}
