/**
 * Client of the cluster's certificate authority: fetches the root certificate, requests a node
 * certificate, waits until it is signed and checks every answer.
 */
import { type Clock, sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { ClientTls } from '#lib/rpc/channel';
import { createClient } from '#lib/rpc/client';
import type { OpenChannel, Transport } from '#lib/rpc/transport';
import type { Client } from '#lib/rpc/types';
import { rootDigest } from '#lib/tls/verify';
import { caServerName } from '#manager/nodes/ca/node-certificate';
import {
  CAService,
  type Certificate,
  GetRootCACertificateRequest,
  IssuanceStatusState,
  IssueNodeCertificateRequest,
  type IssueNodeCertificateResponse,
  NodeCAService,
  NodeCertificateStatusRequest,
  type NodeSpecAvailability,
} from '#proto/gen/swarm';

/** Per request. A manager holds a status request for up to 4 s until the certificate is signed. */
const requestTimeoutMs = 5_000;
/**
 * Pause between status requests. A manager that does not know the node yet also delays its answer.
 */
const pollPauseMs = 250;
/** A root certificate with a cross-signed companion has about 1.5 KiB. */
const rootBytesMax = 65_536;

export interface CaCall {
  readonly address: string;
  /** Time left for all requests of this call together. */
  readonly leftMs: number;
  readonly signal: AbortSignal;
}

/** Fetches the root certificate from `address` and checks that its digest is `digest`. */
export async function fetchRoot(
  ask: CaCall,
  digest: string,
  transport: Transport,
): Promise<string> {
  const tls: ClientTls = { rootsPem: 'unverified', serverName: caServerName };
  return await withChannel(transport, ask.address, tls, async (channel) => {
    const ca = createClient(CAService, channel);
    const reply = await ca.getRootCACertificate(
      GetRootCACertificateRequest.create(),
      callOptions(ask),
    );
    if (reply.certificate.length > rootBytesMax || rootDigest(reply.certificate) !== digest) {
      throw new ShoalError(
        'failed_precondition',
        `${ask.address} has another root certificate than the join token stands for: ` +
          'it belongs to another cluster, or the connection is intercepted',
      );
    }
    return Buffer.from(reply.certificate).toString();
  });
}

type JoinField = 'hostNetworks' | 'abilities' | 'dialedAddr' | 'dataPathAddr';

export interface CertificateRequest extends Partial<Pick<IssueNodeCertificateRequest, JoinField>> {
  readonly csrPem: string;
  /** Empty if the caller authenticates with a certificate. */
  readonly token: string;
  readonly availability: NodeSpecAvailability;
}

/** What the leader says about the swarm and this machine. */
export type Told = Pick<
  IssueNodeCertificateResponse,
  'warnings' | 'isRehearsal' | 'callerAddr' | 'mustEncrypt'
>;

export interface Issued extends Told {
  readonly nodeId: string;
  readonly certPem: string;
}

/** The CA service of another manager, or of this node. */
export type NodeCa = Pick<
  Client<typeof NodeCAService>,
  'issueNodeCertificate' | 'nodeCertificateStatus'
>;

/** Asks the manager at `address` for a certificate and waits until it is signed. */
export async function requestCertificate(
  ask: CaCall,
  tls: ClientTls,
  request: CertificateRequest,
  { clock, transport }: { readonly clock: Clock; readonly transport: Transport },
): Promise<Issued> {
  return await withChannel(transport, ask.address, tls, (channel) =>
    certificateFrom(createClient(NodeCAService, channel), ask, request, clock),
  );
}

/** Like `requestCertificate`, with a CA client that the caller provides. */
export async function certificateFrom(
  ca: NodeCa,
  ask: CaCall,
  request: CertificateRequest,
  clock: Clock,
): Promise<Issued> {
  const endMs = clock.monotonic() + ask.leftMs;
  const {
    nodeId,
    nodeMembership: _,
    ...told
  } = await ca.issueNodeCertificate(
    IssueNodeCertificateRequest.create({ ...request, csr: Buffer.from(request.csrPem) }),
    callOptions(ask),
  );
  for (;;) {
    const leftMs = endMs - clock.monotonic();
    const certificate = await statusOnce(ca, { ...ask, leftMs }, nodeId);
    const certPem = issuedPem(certificate, request.csrPem, nodeId);
    if (certPem !== undefined) return { nodeId, certPem, ...told };
    await sleep(clock, pollPauseMs, ask.signal);
  }
}

async function statusOnce(
  ca: NodeCa,
  ask: CaCall,
  nodeId: string,
): Promise<Certificate | undefined> {
  if (ask.leftMs <= 0) {
    throw new ShoalError('deadline_exceeded', `${ask.address} did not sign in time`);
  }
  const request = NodeCertificateStatusRequest.create({ nodeId });
  return (await ca.nodeCertificateStatus(request, callOptions(ask))).certificate;
}

/** Returns undefined until the certificate is signed. */
function issuedPem(
  certificate: Certificate | undefined,
  csrPem: string,
  nodeId: string,
): string | undefined {
  const status = certificate?.status;
  if (status?.state === IssuanceStatusState.FAILED) {
    throw new ShoalError(
      'failed_precondition',
      `the cluster refused to sign the certificate of node ${nodeId}: ${status.err}`,
    );
  }
  // ROTATE means signed, but the cluster wants the node to request another certificate.
  const isSigned =
    status?.state === IssuanceStatusState.ISSUED || status?.state === IssuanceStatusState.ROTATE;
  if (certificate === undefined || !isSigned) return undefined;
  // Another request for the same node id has replaced ours: its certificate does not match our key.
  if (Buffer.from(certificate.csr).toString() !== csrPem) return undefined;
  return Buffer.from(certificate.certificate).toString();
}

function callOptions(ask: CaCall): { readonly deadlineMs: number; readonly signal: AbortSignal } {
  return { deadlineMs: Math.max(1, Math.min(requestTimeoutMs, ask.leftMs)), signal: ask.signal };
}

async function withChannel<R>(
  transport: Transport,
  address: string,
  tls: ClientTls,
  use: (channel: OpenChannel) => Promise<R>,
): Promise<R> {
  const channel = transport.openChannel({ address, tls: () => tls });
  try {
    return await use(channel);
  } finally {
    channel.close();
  }
}
