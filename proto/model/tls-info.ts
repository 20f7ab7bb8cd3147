/**
 * The issuer of a node's certificate, as the node reports it and as the cluster expects it. Clients
 * compare the two to tell whether the node has the right certificate.
 */
import { unlessInvalid } from '#lib/errors';
import { certificateInfo } from '#lib/tls/certificate';
import { NodeTLSInfo, type RootCA } from '#proto/gen/swarm';

type Issuer = Pick<NodeTLSInfo, 'certIssuerSubject' | 'certIssuerPublicKey'>;

/** The data that identifies a certificate's issuer. */
export function issuerInfo(issuerPem: string): Issuer {
  const { subjectDer, publicKey } = certificateInfo(issuerPem);
  return { certIssuerSubject: subjectDer, certIssuerPublicKey: publicKey };
}

/** Each round of a rotation and each `info` during it ask for the issuer, so parse it once. */
const issuers = new WeakMap<Uint8Array, Issuer>();

/**
 * What every node should report. During a root rotation, nodes trust the old root and get
 * certificates from the new one.
 */
export function expectedTlsInfo(rootCa: RootCA | undefined): NodeTLSInfo {
  const trustRoot = rootCa?.caCert ?? new Uint8Array(0);
  const cert = rootCa?.rootRotation?.caCert ?? trustRoot;
  const issuer = issuers.get(cert) ?? unlessInvalid(() => issuerInfo(Buffer.from(cert).toString()));
  if (issuer !== undefined) issuers.set(cert, issuer);
  return NodeTLSInfo.create({ trustRoot, ...issuer });
}

export function isSameIssuer(one: Issuer, other: Issuer): boolean {
  return (
    Buffer.compare(one.certIssuerSubject, other.certIssuerSubject) === 0 &&
    Buffer.compare(one.certIssuerPublicKey, other.certIssuerPublicKey) === 0
  );
}
