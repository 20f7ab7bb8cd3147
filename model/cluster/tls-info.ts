/**
 * The issuer of a node's certificate, as the node reports it and as the cluster expects it. Clients
 * compare the two to tell whether the node has the right certificate.
 */
import { unlessInvalid } from '#lib/errors';
import { memoize } from '#lib/memoize';
import { cachedIssuersMax, certificateInfo } from '#lib/tls/certificate';
import { NodeTLSInfo, type RootCA } from '#proto/gen/swarm';

type Issuer = Pick<NodeTLSInfo, 'certIssuerSubject' | 'certIssuerPublicKey'>;

/** The data that identifies a certificate's issuer. */
export const issuerInfo = memoize(cachedIssuersMax, (issuerPem): Issuer => {
  const { subjectDer, publicKey } = certificateInfo(issuerPem);
  return { certIssuerSubject: subjectDer, certIssuerPublicKey: publicKey };
});

/**
 * What every node should report. During a root rotation, nodes trust the old root and get
 * certificates from the new one.
 */
export function expectedTlsInfo(rootCa: RootCA | undefined): NodeTLSInfo {
  const trustRoot = rootCa?.caCert ?? new Uint8Array(0);
  const cert = rootCa?.rootRotation?.caCert ?? trustRoot;
  const issuer = unlessInvalid(() => issuerInfo(Buffer.from(cert).toString()));
  return NodeTLSInfo.create({ trustRoot, ...issuer });
}

export function isSameIssuer(one: Issuer, other: Issuer): boolean {
  return (
    Buffer.compare(one.certIssuerSubject, other.certIssuerSubject) === 0 &&
    Buffer.compare(one.certIssuerPublicKey, other.certIssuerPublicKey) === 0
  );
}
