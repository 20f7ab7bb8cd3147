/**
 * Certificate signing requests. The signer uses nothing but the public key of a request, whose
 * signature proves that the sender has the private key.
 */
import { createPublicKey, sign, verify } from 'node:crypto';
import { Attributes, CertificationRequest, CertificationRequestInfo } from '@peculiar/asn1-csr';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import {
  AlgorithmIdentifier,
  Attribute,
  Extension,
  Extensions,
  GeneralName,
  id_ce_subjectAltName,
  Name,
  SubjectAlternativeName,
  SubjectPublicKeyInfo,
} from '@peculiar/asn1-x509';
import { ShoalError } from '#lib/errors';
import { privateKeyOf, publicKeyDer } from './keys.ts';
import { nameOf, type Subject } from './names.ts';
import { derOf, pemOf } from './pem.ts';

export const ecdsaWithSha256 = '1.2.840.10045.4.3.2';
export const rsaWithSha256 = '1.2.840.113549.1.1.11';
const hashOfAlgorithm: ReadonlyMap<string, string> = new Map([
  [ecdsaWithSha256, 'sha256'],
  ['1.2.840.10045.4.3.3', 'sha384'],
  ['1.2.840.10045.4.3.4', 'sha512'],
  [rsaWithSha256, 'sha256'],
]);
/** Ample: a request with a 4096-bit RSA key has about 2 KiB. */
const csrCharsMax = 16_384;
const rsaBitsMin = 2_048;
const extensionRequestOid = '1.2.840.113549.1.9.14';

export function createCsr(keyPem: string, subject: Subject): string {
  return pemOf('CERTIFICATE REQUEST', signedCsr(keyPem, nameOf(subject), []));
}

/** Returns a request in DER. Its subject is empty, because a host may be too long for one. */
export function createHostCsr(keyPem: string, host: string): Buffer {
  const names = new SubjectAlternativeName([new GeneralName({ dNSName: host })]);
  const extension = new Extension({
    extnID: id_ce_subjectAltName,
    critical: true,
    extnValue: new OctetString(AsnConvert.serialize(names)),
  });
  const values = [AsnConvert.serialize(new Extensions([extension]))];
  const attribute = new Attribute({ type: extensionRequestOid, values });
  return Buffer.from(signedCsr(keyPem, new Name(), [attribute]));
}

function signedCsr(keyPem: string, subject: Name, attributes: Attribute[]): ArrayBuffer {
  const key = privateKeyOf(keyPem);
  const info = new CertificationRequestInfo({
    subject,
    attributes: new Attributes(attributes),
    subjectPKInfo: AsnConvert.parse(publicKeyDer(key), SubjectPublicKeyInfo),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(info)), key);
  const request = new CertificationRequest({
    certificationRequestInfo: info,
    signatureAlgorithm: new AlgorithmIdentifier({ algorithm: ecdsaWithSha256 }),
    signature: new Uint8Array(signature).buffer,
  });
  return AsnConvert.serialize(request);
}

/**
 * Returns the public key of the request as SubjectPublicKeyInfo in DER. Throws `invalid_argument`
 * if the request is malformed, the key is too weak, or the request is not signed by that key.
 */
export function publicKeyOfCsr(csrPem: string): Buffer {
  if (csrPem.length > csrCharsMax) {
    throw new ShoalError(
      'invalid_argument',
      `the certificate request has over ${csrCharsMax} bytes`,
    );
  }
  try {
    return readCsr(derOf('CERTIFICATE REQUEST', csrPem));
  } catch (cause) {
    if (cause instanceof ShoalError) throw cause;
    throw new ShoalError('invalid_argument', 'the certificate request is malformed', { cause });
  }
}

function readCsr(der: Buffer): Buffer {
  const request = AsnConvert.parse(der, CertificationRequest);
  const info = request.certificationRequestInfo;
  const spki = Buffer.from(AsnConvert.serialize(info.subjectPKInfo));
  const key = createPublicKey({ key: spki, format: 'der', type: 'spki' });
  const isStrong =
    key.asymmetricKeyType === 'ec' ||
    (key.asymmetricKeyType === 'rsa' &&
      (key.asymmetricKeyDetails?.modulusLength ?? 0) >= rsaBitsMin);
  if (!isStrong) {
    throw new ShoalError(
      'invalid_argument',
      `the certificate request has a key that is neither ECDSA nor RSA of ${rsaBitsMin} bits`,
    );
  }
  const hash = hashOfAlgorithm.get(request.signatureAlgorithm.algorithm);
  const signed = Buffer.from(request.certificationRequestInfoRaw ?? AsnConvert.serialize(info));
  if (hash === undefined || !verify(hash, signed, key, Buffer.from(request.signature))) {
    throw new ShoalError(
      'invalid_argument',
      'the certificate request is not signed by the key that it names',
    );
  }
  return spki;
}
