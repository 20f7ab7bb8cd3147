/**
 * The certificate authority's two services. A node that presents a valid join token gets a Node
 * object and a signed certificate in one transaction. A node that presents its certificate gets a
 * new one for the role in its object. Only the leader can write; followers name the leader.
 */

import { isShoalError, orError, ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { CallContext, Handlers, Peer } from '#lib/rpc/types';
import { validateHostNetworks } from '#manager/model/node-description';
import type { RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Objects, WriteTx } from '#manager/state/store/types';
import { unlockKeyOf } from '#model/cluster/unlock-key';
import { isRehearsal } from '#model/rebuild/record';
import {
  type CAService as CaServiceDescription,
  Certificate,
  GetRootCACertificateResponse,
  GetUnlockKeyResponse,
  IssuanceStatus,
  IssuanceStatusState,
  type IssueNodeCertificateRequest,
  IssueNodeCertificateResponse,
  Node,
  type NodeCAService as NodeCaServiceDescription,
  type NodeCertificateStatusRequest,
  NodeCertificateStatusResponse,
  NodeRole,
  NodeSpec,
  NodeSpecMembership,
  NodeStatus,
} from '#proto/gen/swarm';
import { isBlocked, nodeCertificateExpiryMs, signerOf, textOf } from './cluster-signer.ts';
import { checkEncryption, checkJoin, isOtherAddress, otherAddress } from './join-checks.ts';
import { JoinLimit } from './join-limit.ts';
import { roleOfToken } from './join-token.ts';
import { issueNodeCertificate } from './node-certificate.ts';
import { StatusWait } from './status-wait.ts';
import { checkCapacity } from './unseen-nodes.ts';

export interface CaServiceDeps extends RandomLoopDeps {
  /** The RPC address of the leader, if this manager knows it. */
  leaderAddress(): string | undefined;
  /** The RPC address that this manager advertises. */
  ownAddress?(): string;
}

type Cluster = Objects['cluster'];

export class CaService {
  readonly #deps: CaServiceDeps;
  readonly #joinLimit: JoinLimit;
  readonly #statusWait: StatusWait;

  constructor(deps: CaServiceDeps) {
    this.#deps = deps;
    this.#joinLimit = new JoinLimit(deps.clock);
    this.#statusWait = new StatusWait(deps);
  }

  get caHandlers(): Handlers<typeof CaServiceDescription> {
    return {
      getRootCACertificate: () => this.#rootCertificate(),
      getUnlockKey: () => this.#unlockKey(),
    };
  }

  get nodeCaHandlers(): Handlers<typeof NodeCaServiceDescription> {
    return {
      issueNodeCertificate: (request, context) => this.#issue(request, context),
      nodeCertificateStatus: (request, context) => this.#status(request, context),
    };
  }

  async #rootCertificate(): Promise<GetRootCACertificateResponse> {
    const certificate = clusterOf(this.#deps.store.view.cluster.all()).rootCa?.caCert;
    return GetRootCACertificateResponse.create(certificate === undefined ? {} : { certificate });
  }

  /** Returns an empty key while autolock is off. A newer key has a higher version. */
  async #unlockKey(): Promise<GetUnlockKeyResponse> {
    const cluster = clusterOf(this.#deps.store.view.cluster.all());
    const unlockKey = unlockKeyOf(cluster) ?? new Uint8Array(0);
    return GetUnlockKeyResponse.create({ unlockKey, version: cluster.meta?.version });
  }

  async #issue(
    request: IssueNodeCertificateRequest,
    context: CallContext,
  ): Promise<IssueNodeCertificateResponse> {
    const { peer } = context;
    const isJoin = peer.role === 'anonymous';
    if (isJoin) this.#joinLimit.admit(peer.address, this.#isValid(request.token));
    try {
      const { node, ...told } = await this.#deps.store.update((tx) =>
        isJoin ? this.#join(tx, request, peer) : { node: this.#renew(tx, request, peer) },
      );
      this.#deps.log.info(isJoin ? 'node joined' : 'node certificate renewed', {
        nodeId: node.id,
        role: node.role === NodeRole.MANAGER ? 'manager' : 'worker',
        address: peer.address,
      });
      return IssueNodeCertificateResponse.create({
        nodeId: node.id,
        nodeMembership: node.spec?.membership ?? NodeSpecMembership.ACCEPTED,
        ...told,
        callerAddr: peer.address,
        isRehearsal: isRehearsal(this.#deps.store.view),
      });
    } catch (error) {
      throw this.#withLeader(error);
    }
  }

  /** Checks the token against this manager's copy. The transaction checks it again. */
  #isValid(token: string): boolean {
    const tokens = this.#deps.store.view.cluster.all()[0]?.rootCa?.joinTokens;
    const role = tokens && orError(() => roleOfToken(token, tokens));
    return role !== undefined && !isShoalError(role);
  }

  #join(
    tx: WriteTx,
    request: IssueNodeCertificateRequest,
    peer: Peer,
  ): { node: Node; warnings: string[]; mustEncrypt: boolean } {
    const cluster = clusterOf(tx.cluster.all());
    const tokens = cluster.rootCa?.joinTokens;
    if (tokens === undefined) {
      throw new ShoalError('failed_precondition', 'this cluster has no join tokens');
    }
    const role = roleOfToken(request.token, tokens);
    this.#requireAdvertised(request.dialedAddr);
    checkCapacity(tx.node.all());
    validateHostNetworks('HostNetworks', request.hostNetworks);
    const id = newId(this.#deps.random);
    const node = Node.create({
      id,
      role,
      spec: NodeSpec.create({
        desiredRole: role,
        membership: NodeSpecMembership.ACCEPTED,
        availability: request.availability,
      }),
      status: NodeStatus.create({ addr: peer.address }),
      joinNetworks: request.hostNetworks,
    });
    const warnings = checkJoin(tx, node, request.abilities);
    const mustEncrypt = checkEncryption(
      tx,
      request.dataPathAddr || peer.address,
      request.abilities,
    );
    const certificate = this.#sign(cluster, id, role, request.csr);
    return { node: tx.create('node', { ...node, certificate }), warnings, mustEncrypt };
  }

  /**
   * A node that reaches this manager only at another address would be lost at its next connection.
   * Behind NAT, the other address may also show the caller with another source.
   */
  #requireAdvertised(dialedAddr: string): void {
    const leader = this.#deps.ownAddress?.();
    if (leader === undefined || dialedAddr === '' || dialedAddr === leader) return;
    const details = { leader, ...otherAddress };
    throw new ShoalError('unavailable', `this manager advertises ${leader}`, { details });
  }

  /** Takes the role from the node's object, because a node must not promote itself. */
  #renew(tx: WriteTx, request: IssueNodeCertificateRequest, peer: Peer): Node {
    const cluster = clusterOf(tx.cluster.all());
    const node = tx.node.get(peer.nodeId);
    if (node === undefined || isBlocked(cluster, peer.nodeId)) {
      throw new ShoalError(
        'permission_denied',
        `node ${peer.nodeId} was removed from this cluster; let it leave and join again`,
      );
    }
    const certificate = this.#sign(cluster, node.id, node.role, request.csr);
    return tx.update('node', { ...node, certificate });
  }

  #sign(cluster: Cluster, nodeId: string, role: NodeRole, csr: Uint8Array): Certificate {
    const { clock, random } = this.#deps;
    const chainPem = issueNodeCertificate(
      { nodeId, role, clusterId: cluster.id },
      textOf(csr),
      signerOf(cluster),
      nodeCertificateExpiryMs(cluster),
      clock.now(),
      random,
    );
    return Certificate.create({
      role,
      csr,
      cn: nodeId,
      certificate: Buffer.from(chainPem),
      status: IssuanceStatus.create({ state: IssuanceStatusState.ISSUED }),
    });
  }

  async #status(
    request: NodeCertificateStatusRequest,
    context: CallContext,
  ): Promise<NodeCertificateStatusResponse> {
    const certificate = await this.#statusWait.certificate(request.nodeId, context.signal);
    return NodeCertificateStatusResponse.create({ status: certificate.status, certificate });
  }

  /** A follower cannot write, so its error tells the caller where the leader is. */
  #withLeader(error: unknown): unknown {
    if (!isShoalError(error, 'unavailable') || isOtherAddress(error)) return error;
    const leader = this.#deps.leaderAddress();
    const message =
      leader === undefined
        ? 'no certificate can be issued now: this manager does not lead and knows no leader'
        : `certificates are issued by the leader at ${leader}`;
    const details = leader === undefined ? {} : { leader };
    return new ShoalError('unavailable', message, { cause: error, details });
  }
}

function clusterOf(clusters: readonly Cluster[]): Cluster {
  const [cluster] = clusters;
  if (cluster === undefined) {
    throw new ShoalError('unavailable', 'this manager has not received the cluster state yet');
  }
  return cluster;
}
