/**
 * A node's identity: the trusted root, the node's certificate and its private key, checked against
 * each other, with the facts that the certificate states.
 */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import type { ClientTls } from '#lib/rpc/channel';
import type { ServerTls } from '#lib/rpc/server';
import { certificateInfo } from '#lib/tls/certificate';
import { dersOf, pemOf } from '#lib/tls/pem';
import { chainProblem, isKeyOf, issuerOf } from '#lib/tls/verify';
import { roleOfUnit } from '#manager/nodes/ca/node-certificate';
import { issuerInfo } from '#model/cluster/tls-info';
import { rejoinAdvice } from '#model/node/rejoin';
import { NodeRole, NodeTLSInfo } from '#proto/gen/swarm';

/** The contents of the three files. */
export interface MaterialPem {
  readonly rootCaPem: string;
  /** The node's certificate, followed by intermediates during a root rotation. */
  readonly certPem: string;
  readonly keyPem: string;
}

export interface Material extends MaterialPem {
  readonly nodeId: string;
  readonly role: NodeRole;
  readonly clusterId: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * Checks that root, certificate and key match. Throws `data_loss` with the reason; `where` names
 * their source. An expired certificate is accepted here.
 */
export function materialOf(pem: MaterialPem, where: string): Material {
  const info = certificateInfo(pem.certPem);
  const role = roleOfUnit(info.organizationalUnit);
  const problem =
    role === undefined || info.commonName === '' || info.organization === ''
      ? 'it names no node, role and cluster'
      : isKeyOf(pem.keyPem, pem.certPem)
        ? chainProblem(pem.certPem, pem.rootCaPem)
        : 'its private key belongs to another certificate';
  if (problem !== undefined || role === undefined) {
    throw new ShoalError('data_loss', `the node certificate in ${where} is unusable: ${problem}`);
  }
  return {
    ...pem,
    role,
    nodeId: info.commonName,
    clusterId: info.organization,
    notBeforeMs: info.notBeforeMs,
    notAfterMs: info.notAfterMs,
  };
}

/** Says when the certificate expired; undefined while it is valid. */
export function expiryText({ nodeId, notAfterMs }: Material, nowMs: number): string | undefined {
  if (nowMs <= notAfterMs) return undefined;
  return `certificate of node ${nodeId} expired on ${new Date(notAfterMs).toISOString()}`;
}

/** Why the certificate cannot be used now, and what to do; undefined while it is valid. */
export function expiryProblem(material: Material, nowMs: number): string | undefined {
  const expiry = expiryText(material, nowMs);
  if (expiry === undefined) return undefined;
  const isManager = material.role === NodeRole.MANAGER;
  const rejoin = rejoinAdvice(material.nodeId, isManager);
  if (!isManager) return `${expiry}; if the clock is right, ${rejoin}`;
  // Leaving erases this manager's copy of the state, which may be the only one.
  return (
    `${expiry}; check the clock. If another manager can list the nodes, ${rejoin}. Only if none ` +
    'can, run "shoal swarm init --force-new-cluster" on the manager that ran last'
  );
}

/** Throws `failed_precondition`: a node could not renew such a certificate. */
export function refuseExpired({ notAfterMs }: Material, signer: string, nowMs: number): void {
  if (nowMs <= notAfterMs) return;
  const end = new Date(notAfterMs).toISOString();
  const message = `${signer} signed a certificate that ended on ${end}: check the clocks`;
  throw new ShoalError('failed_precondition', message);
}

/** Nodes describe themselves often but rarely get a new certificate, so parse each one once. */
const tlsInfos = new WeakMap<MaterialPem, NodeTLSInfo>();

/** What the node reports about its certificate. During a root rotation the cluster waits for it. */
export function tlsInfoOf(material: MaterialPem): NodeTLSInfo {
  const known = tlsInfos.get(material);
  if (known !== undefined) return known;
  const { certPem, rootCaPem } = material;
  const issuerPem = must(issuerOf(certPem, rootCaPem), 'a usable certificate has an issuer');
  const info = NodeTLSInfo.create({ trustRoot: Buffer.from(rootCaPem), ...issuerInfo(issuerPem) });
  tlsInfos.set(material, info);
  return info;
}

const trustedPems = new WeakMap<MaterialPem, string>();

/**
 * The root and, during a rotation, the cross-signed new root from the node's own chain. Once the
 * rotation has ended, peers no longer send that certificate, but this node may have missed the end.
 */
function trustedPemOf(material: MaterialPem): string {
  const known = trustedPems.get(material);
  if (known !== undefined) return known;
  const { certPem, rootCaPem } = material;
  const [leaf = '', ...others] = dersOf('CERTIFICATE', certPem).map((der) =>
    pemOf('CERTIFICATE', der),
  );
  const isOfRoot = others.length === 0 || chainProblem(leaf, rootCaPem) === undefined;
  const vouched = isOfRoot
    ? []
    : others.filter((pem) => chainProblem(pem, rootCaPem) === undefined);
  const trusted = [rootCaPem, ...vouched].join('\n');
  trustedPems.set(material, trusted);
  return trusted;
}

export function serverTlsOf(material: Material): ServerTls {
  const { certPem, keyPem } = material;
  return { rootsPem: trustedPemOf(material), certPem, keyPem };
}

export function clientTlsOf(material: Material, serverName: string): ClientTls {
  return { rootsPem: trustedPemOf(material), serverName, identity: material };
}
