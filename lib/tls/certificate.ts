/**
 * Issues and reads X.509 certificates. Times and randomness come from the caller, so everything but
 * the signature is reproducible.
 */
import { createHash, type KeyObject, sign, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
// `toLegacyObject` loads a part of this module, which breaks a later import of the whole module.
import 'node:tls';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as asn1 from '@peculiar/asn1-x509';
import { ShoalError } from '#lib/errors';
import { memoize } from '#lib/memoize';
import type { Random } from '#lib/random';
import { ecdsaWithSha256, rsaWithSha256 } from './csr.ts';
import { privateKeyOf, publicKeyDer } from './keys.ts';
import { nameOf, type Subject } from './names.ts';
import { derOf, pemOf } from './pem.ts';

/** A certificate with its private key. */
export interface KeyPair {
  readonly certPem: string;
  readonly keyPem: string;
}

export interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** The content of a leaf certificate. */
export interface LeafContent extends Validity {
  readonly subject: Subject;
  /** Limits the certificate to one end of a connection. */
  readonly only?: 'client' | 'server';
  /** DNS names and IP addresses of the subject. */
  readonly names: readonly string[];
  /** A further name of the subject. */
  readonly uri?: string | undefined;
  /** SubjectPublicKeyInfo in DER. */
  readonly publicKey: Uint8Array;
}

/** The longest serial number that RFC 5280 allows. */
const serialBytes = 20;
/** A cluster has one issuer, and a second during a root rotation. Parsing one is slow. */
export const cachedIssuersMax = 4;

/** Creates a self-signed root certificate for `keyPem`. */
export function createRoot(
  keyPem: string,
  subject: Subject,
  validity: Validity,
  random: Random,
): KeyPair {
  const key = privateKeyOf(keyPem);
  const publicKey = publicKeyDer(key);
  const usage = asn1.KeyUsageFlags.keyCertSign | asn1.KeyUsageFlags.cRLSign;
  const certPem = signed(key, {
    ...validity,
    issuer: nameOf(subject),
    subject: nameOf(subject),
    publicKey,
    random,
    extensions: [
      extension(asn1.id_ce_keyUsage, true, new asn1.KeyUsage(usage)),
      extension(asn1.id_ce_basicConstraints, true, new asn1.BasicConstraints({ cA: true })),
      extension(asn1.id_ce_subjectKeyIdentifier, false, keyIdentifier(publicKey)),
    ],
  });
  return { certPem, keyPem };
}

/** Issues a leaf certificate, signed by `issuer`. */
export function issueLeaf(content: LeafContent, issuer: KeyPair, random: Random): string {
  const issuerKey = issuerKeyOf(issuer.keyPem);
  const authority = bodyOf(issuer.certPem);
  const usage = asn1.KeyUsageFlags.digitalSignature | asn1.KeyUsageFlags.keyEncipherment;
  const purposes = [
    ...(content.only === 'client' ? [] : [asn1.id_kp_serverAuth]),
    ...(content.only === 'server' ? [] : [asn1.id_kp_clientAuth]),
  ];
  const names = content.names.map(
    (name) => new asn1.GeneralName(isIP(name) === 0 ? { dNSName: name } : { iPAddress: name }),
  );
  if (content.uri) names.push(new asn1.GeneralName({ uniformResourceIdentifier: content.uri }));
  return signed(issuerKey, {
    ...content,
    issuer: authority.subject,
    subject: nameOf(content.subject),
    random,
    extensions: [
      extension(asn1.id_ce_keyUsage, true, new asn1.KeyUsage(usage)),
      extension(asn1.id_ce_extKeyUsage, false, new asn1.ExtendedKeyUsage(purposes)),
      extension(asn1.id_ce_basicConstraints, true, new asn1.BasicConstraints({ cA: false })),
      extension(asn1.id_ce_subjectKeyIdentifier, false, keyIdentifier(content.publicKey)),
      ...authorityKeyIdentifier(authority),
      ...(names.length === 0
        ? []
        : [extension(asn1.id_ce_subjectAltName, false, new asn1.SubjectAlternativeName(names))]),
    ],
  });
}

/**
 * Returns the root `rootPem` signed by `issuer`. With this as an intermediate, a peer that trusts
 * only `issuer` accepts certificates that the root has signed.
 */
export function crossSign(rootPem: string, issuer: KeyPair, random: Random): string {
  const root = bodyOf(rootPem);
  const authority = bodyOf(issuer.certPem);
  const { notBeforeMs, notAfterMs } = certificateInfo(rootPem);
  const own = (root.extensions ?? []).filter(
    ({ extnID }) => extnID !== asn1.id_ce_authorityKeyIdentifier,
  );
  return signed(privateKeyOf(issuer.keyPem), {
    notBeforeMs,
    notAfterMs,
    issuer: authority.subject,
    subject: root.subject,
    publicKey: new Uint8Array(AsnConvert.serialize(root.subjectPublicKeyInfo)),
    random,
    extensions: [...own, ...authorityKeyIdentifier(authority)],
  });
}

/** The content of a certificate. It is not verified: see `chainProblem`. */
export interface CertificateInfo extends Validity {
  readonly commonName: string;
  readonly organizationalUnit: string;
  readonly organization: string;
  /** SubjectPublicKeyInfo in DER. */
  readonly publicKey: Buffer;
  /** The distinguished name in DER. */
  readonly subjectDer: Buffer;
}

/** Reads the first certificate in the text. Throws `invalid_argument` if there is none. */
export function certificateInfo(certPem: string): CertificateInfo {
  const certificate = parseCertificate(certPem);
  const subject = certificate.toLegacyObject().subject;
  return {
    commonName: single(subject.CN),
    organizationalUnit: single(subject.OU),
    organization: single(subject.O),
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
    // These two take most of the time, and few callers need them.
    get publicKey(): Buffer {
      return publicKeyDer(certificate.publicKey);
    },
    get subjectDer(): Buffer {
      return Buffer.from(AsnConvert.serialize(bodyOf(certificate.toString()).subject));
    },
  };
}

export function parseCertificate(certPem: string): X509Certificate {
  try {
    return new X509Certificate(certPem);
  } catch (cause) {
    throw new ShoalError('invalid_argument', 'not a certificate in PEM form', { cause });
  }
}

/** SHA-256 of a certificate in DER, in hexadecimal. */
export function fingerprintOf(der: Uint8Array): string {
  return createHash('sha256').update(der).digest('hex');
}

/** Identifies a certificate in ACME (RFC 9773). Undefined if it does not name its issuer's key. */
export function renewalIdOf(certPem: string): string | undefined {
  const { tbsCertificate } = AsnConvert.parse(derOf('CERTIFICATE', certPem), asn1.Certificate);
  const { extensions = [], serialNumber: serial } = tbsCertificate;
  const found = extensions.find(({ extnID }) => extnID === asn1.id_ce_authorityKeyIdentifier);
  const issuer = found && AsnConvert.parse(found.extnValue.buffer, asn1.AuthorityKeyIdentifier);
  if (issuer?.keyIdentifier === undefined) return undefined;
  const parts = [issuer.keyIdentifier.buffer, serial];
  return parts.map((part) => Buffer.from(part).toString('base64url')).join('.');
}

function single(value: string | string[] | undefined): string {
  return typeof value === 'string' ? value : '';
}

interface Unsigned extends Validity {
  readonly issuer: asn1.Name;
  readonly subject: asn1.Name;
  readonly publicKey: Uint8Array;
  readonly extensions: asn1.Extension[];
  readonly random: Random;
}

function signed(key: KeyObject, content: Unsigned): string {
  const algorithm = signatureAlgorithmOf(key);
  const body = new asn1.TBSCertificate({
    version: asn1.Version.v3,
    serialNumber: serialNumber(content.random),
    signature: algorithm,
    issuer: content.issuer,
    validity: new asn1.Validity({
      notBefore: new Date(content.notBeforeMs),
      notAfter: new Date(content.notAfterMs),
    }),
    subject: content.subject,
    subjectPublicKeyInfo: AsnConvert.parse(content.publicKey, asn1.SubjectPublicKeyInfo),
    extensions: new asn1.Extensions(content.extensions),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(body)), key);
  const certificate = new asn1.Certificate({
    tbsCertificate: body,
    signatureAlgorithm: algorithm,
    signatureValue: new Uint8Array(signature).buffer,
  });
  return pemOf('CERTIFICATE', AsnConvert.serialize(certificate));
}

function signatureAlgorithmOf(key: KeyObject): asn1.AlgorithmIdentifier {
  switch (key.asymmetricKeyType) {
    case 'ec':
      return new asn1.AlgorithmIdentifier({ algorithm: ecdsaWithSha256 });
    case 'rsa':
      return new asn1.AlgorithmIdentifier({ algorithm: rsaWithSha256, parameters: null });
    default:
      throw new ShoalError(
        'invalid_argument',
        'the signing key is neither an ECDSA nor an RSA key',
      );
  }
}

const issuerKeyOf = memoize(cachedIssuersMax, privateKeyOf);

const bodyOf = memoize(cachedIssuersMax, (certPem): asn1.TBSCertificate => {
  return AsnConvert.parse(derOf('CERTIFICATE', certPem), asn1.Certificate).tbsCertificate;
});

/**
 * Copies the key identifier from the issuer's certificate, because OpenSSL compares the two.
 * Without one, OpenSSL finds the issuer by its subject.
 */
function authorityKeyIdentifier({ extensions = [] }: asn1.TBSCertificate): asn1.Extension[] {
  const subjectKey = extensions.find(({ extnID }) => extnID === asn1.id_ce_subjectKeyIdentifier);
  if (subjectKey === undefined) return [];
  const identifier = AsnConvert.parse(subjectKey.extnValue.buffer, asn1.SubjectKeyIdentifier);
  const value = new asn1.AuthorityKeyIdentifier({
    keyIdentifier: new asn1.KeyIdentifier(identifier.buffer),
  });
  return [extension(asn1.id_ce_authorityKeyIdentifier, false, value)];
}

function serialNumber(random: Random): ArrayBuffer {
  const bytes = Uint8Array.from(random.bytes(serialBytes));
  // The first bits 01 make the number positive and keep DER from dropping a leading zero byte.
  bytes[0] = ((bytes[0] ?? 0) & 0x3f) | 0x40;
  return bytes.buffer;
}

function keyIdentifier(publicKey: Uint8Array): asn1.SubjectKeyIdentifier {
  const { subjectPublicKey } = AsnConvert.parse(publicKey, asn1.SubjectPublicKeyInfo);
  const digest = createHash('sha1').update(new Uint8Array(subjectPublicKey)).digest();
  return new asn1.SubjectKeyIdentifier(new Uint8Array(digest).buffer);
}

function extension(extnID: string, critical: boolean, value: unknown): asn1.Extension {
  return new asn1.Extension({
    extnID,
    critical,
    extnValue: new OctetString(AsnConvert.serialize(value)),
  });
}
