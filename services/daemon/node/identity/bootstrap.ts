/**
 * Creates the identity of a cluster's first node: it signs its own manager certificate with the new
 * root, because there is no other manager yet.
 */
import type { Random } from '#lib/random';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import type { ClusterSecurity } from '#manager/nodes/ca/cluster-security';
import { certificateExpiryMs, issueNodeCertificate } from '#manager/nodes/ca/node-certificate';
import { Certificate, IssuanceStatus, IssuanceStatusState, NodeRole } from '#proto/gen/swarm';
import { type Material, materialOf } from './material.ts';

export interface Bootstrapped {
  readonly material: Material;
  /** For the node's object in the store, as if the CA had issued it. */
  readonly certificate: Certificate;
}

/**
 * Writes nothing: the caller saves the identity once the cluster's state is durable. With
 * `intermediatesPem`, nodes that trust an older root accept this one.
 */
export function bootstrapIdentity(
  security: Omit<ClusterSecurity, 'joinTokens'>,
  nodeId: string,
  nowMs: number,
  random: Random,
  expiryMs: number = certificateExpiryMs.default,
  intermediatesPem = '',
): Bootstrapped {
  const keyPem = generateKey();
  const csrPem = createCsr(keyPem, { commonName: nodeId });
  const certPem = issueNodeCertificate(
    { nodeId, role: NodeRole.MANAGER, clusterId: security.clusterId },
    csrPem,
    { certPem: security.rootCaPem, keyPem: security.rootKeyPem, intermediatesPem },
    expiryMs,
    nowMs,
    random,
  );
  const rootCaPem = security.rootCaPem;
  return {
    material: materialOf({ rootCaPem, certPem, keyPem }, 'memory'),
    certificate: Certificate.create({
      role: NodeRole.MANAGER,
      csr: Buffer.from(csrPem),
      cn: nodeId,
      certificate: Buffer.from(certPem),
      status: IssuanceStatus.create({ state: IssuanceStatusState.ISSUED }),
    }),
  };
}
