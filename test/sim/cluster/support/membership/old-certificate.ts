/** A node still has its certificate after a demotion or removal. The managers must refuse it. */
import { createClient } from '#lib/rpc/client';
import { createCsr } from '#lib/tls/csr';
import { caServerName } from '#manager/nodes/ca/node-certificate';
import { ControlService, IssueNodeCertificateRequest, NodeCAService } from '#proto/gen/swarm';
import { clientTlsOf, type Material } from '#services/daemon/node/identity/material';
import type { SimCluster } from '../../cluster.ts';
import type { SimHost } from '../../host.ts';

const options = { deadlineMs: 3_000 };

type Change = 'demotion' | 'removal';

/**
 * Whether the leader has committed the change but has yet to apply it. A follower can apply it
 * first, but users learn of it only from the leader, so for them it has not happened yet.
 */
function isStillApplying(leader: SimHost, nodeId: string, change: Change): boolean {
  const manager = leader.daemon?.manager;
  if (manager === undefined) return false;
  const { commit, applied } = manager.raft.status();
  const standing = change === 'demotion' ? 'worker' : 'removed';
  return applied < commit && manager.standingOf(nodeId) !== standing;
}

/** Both calls need a majority, so a former leader that has missed the change cannot answer them. */
export async function tryOldCertificate(
  cluster: SimCluster,
  host: SimHost,
  material: Material,
  after: Change,
): Promise<void> {
  const { leader } = cluster;
  const process = host.daemon?.process;
  if (leader === undefined || process === undefined) return;
  if (isStillApplying(leader, material.nodeId, after)) return;
  const call = async (): Promise<void> => {
    const channel = cluster.stacks.transport(host.address, process).openChannel({
      address: `${leader.address}:2377`,
      tls: () => clientTlsOf(material, caServerName),
    });
    const answer =
      after === 'demotion'
        ? createClient(ControlService, channel).listNodes({ filters: undefined }, options)
        : createClient(NodeCAService, channel).issueNodeCertificate(
            IssueNodeCertificateRequest.create({
              csr: Buffer.from(createCsr(material.keyPem, { commonName: material.nodeId })),
            }),
            options,
          );
    await answer.finally(() => channel.close());
  };
  const what = `call ${leader.name} with the certificate that ${host.name} had before its ${after}`;
  const { error } = await cluster.attempt(what, () => host.call(call));
  if (error === undefined) cluster.fail('no node acts beyond its role', `${what} succeeded`);
  else if (error.code === 'permission_denied') cluster.count(`calls refused after a ${after}`);
}
