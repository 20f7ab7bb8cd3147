/** Reads from the cluster object how to sign certificates and which nodes are blocked. */
import { ShoalError } from '#lib/errors';
import { msOfDuration } from '#model/base/time';
import type { Cluster } from '#proto/gen/swarm';
import { certificateExpiryMs, type Signer } from './node-certificate.ts';

/** Throws `failed_precondition` if the root key is not in the cluster. */
export function signerOf(cluster: Cluster): Signer {
  const { rootCa } = cluster;
  const rotation = rootCa?.rootRotation;
  const source = rotation ?? rootCa;
  if (source === undefined || source.caKey.length === 0) {
    throw new ShoalError(
      'failed_precondition',
      'certificates cannot be signed: the key of the root is not in the cluster ' +
        '(an external CA keeps it)',
    );
  }
  return {
    certPem: textOf(source.caCert),
    keyPem: textOf(source.caKey),
    intermediatesPem: rotation === undefined ? '' : textOf(rotation.crossSignedCaCert),
  };
}

export function nodeCertificateExpiryMs(cluster: Cluster | undefined): number {
  const expiry = cluster?.spec?.caConfig?.nodeCertExpiry;
  if (expiry === undefined) return certificateExpiryMs.default;
  return Math.max(msOfDuration(expiry), certificateExpiryMs.min);
}

/** Whether the node was removed. Its certificate may still be valid for weeks. */
export function isBlocked(cluster: Cluster | undefined, nodeId: string): boolean {
  return cluster !== undefined && Object.hasOwn(cluster.blacklistedCertificates, nodeId);
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString();
}
