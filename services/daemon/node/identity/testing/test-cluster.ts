import { type Clock, systemClock } from '#lib/clock';
import { newId } from '#lib/ids';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { RpcServer } from '#lib/rpc/server';
import { systemTransport } from '#lib/rpc/transport';
import { CaService } from '#manager/nodes/ca/ca-service';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { standingOf } from '#manager/nodes/ca/standing';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { Store } from '#manager/state/store/types';
import { CAService, Cluster, ClusterSpec, NodeCAService } from '#proto/gen/swarm';
import { bootstrapIdentity } from '../bootstrap.ts';
import { type Material, serverTlsOf } from '../material.ts';

const deps = { transport: systemTransport, clock: systemClock, random: systemRandom };

/** A cluster with one manager: a store, its CA and an RPC server on a free port. */
export class TestCluster {
  readonly security = createClusterSecurity(systemRandom, systemClock.now());
  readonly store: Store;
  readonly manager: Material;
  server: RpcServer | undefined;
  address = '';
  /** Instead of `address`. */
  advertised: string | undefined;

  constructor(clock: Clock = systemClock) {
    this.store = createTestStore(clock);
    const nodeId = newId(systemRandom);
    this.manager = bootstrapIdentity(
      this.security,
      nodeId,
      systemClock.now(),
      systemRandom,
    ).material;
  }

  /** With `leader`, this manager is a follower that redirects to it. */
  async start(leader?: string, store: Store = this.store): Promise<this> {
    if (this.store.view.cluster.size === 0) {
      const cluster = Cluster.create({
        id: this.security.clusterId,
        spec: ClusterSpec.create(),
        rootCa: rootCaOf(this.security),
      });
      await this.store.update((tx) => tx.create('cluster', cluster));
    }
    const service = new CaService({
      ...{ ...deps, store, log: nullLogger },
      leaderAddress: () => leader,
      ownAddress: () => this.advertised ?? this.address,
    });
    const rules = {
      organization: this.security.clusterId,
      standingOf: (nodeId: string) => standingOf(nodeId, store.view, false),
    };
    this.server = new RpcServer({ rules }, { clock: systemClock, log: nullLogger });
    this.server.handle(CAService, service.caHandlers);
    this.server.handle(NodeCAService, service.nodeCaHandlers);
    const endpoint = { host: '127.0.0.1', port: 0 };
    const port = await this.server.listenTls(endpoint, serverTlsOf(this.manager));
    this.address = `127.0.0.1:${port}`;
    return this;
  }

  async stop(): Promise<void> {
    await this.server?.stop(0);
  }
}
