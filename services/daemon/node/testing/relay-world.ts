/** Managers and nodes that call each other through the relay, without a network. */
import { Relay } from '#agent/calls/relay';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { createClient } from '#lib/rpc/client';
import { EchoService } from '#lib/rpc/testing/echo';
import { LocalLink } from '#lib/rpc/testing/local-link';
import type { Client, Handlers, Peer } from '#lib/rpc/types';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { notLeader } from '#manager/leader-only';
import { Listeners } from '#manager/nodes/relay/listeners';
import { NodeCalls } from '#manager/nodes/relay/node-calls';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { RelayService } from '#proto/gen/shoal';
import { Node, NodeDescription, NodeStatus, NodeStatusState } from '#proto/gen/swarm';

function peerOf(role: Peer['role'], nodeId: string): Peer {
  return { role, nodeId, organization: 'cluster1', address: '127.0.0.1' };
}

interface Member {
  readonly relay: Relay<typeof EchoService>;
  /** To the leader, and to each manager by its id. */
  readonly links: Map<string, LocalLink>;
}

/** Two managers, `m1` and `m2`, and any number of nodes. Tests elect the leader. */
export class RelayWorld {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly managers = new Map(['m1', 'm2'].map((id) => [id, this.#makeCalls(id)]));
  readonly nodes = new Map<string, Member>();
  readonly #random = seededRandom(7);
  /** Ids of managers to which nodes cannot connect. */
  readonly unreachable = new Set<string>();
  /** Whether the leader is of a version without the relay. */
  /** Whether the kernel has resent packets to the nodes that they have not acknowledged. */
  areMachinesSilent = false;
  #leader: { readonly id: string; readonly listeners: Listeners } | undefined;

  #makeCalls(id: string): NodeCalls {
    return new NodeCalls({
      clock: this.clock,
      random: seededRandom(id === 'm1' ? 1 : 2),
      store: this.store,
      nodeId: id,
      address: id,
      readTcpTable: async () => {
        const count = this.areMachinesSilent ? '00000003' : '00000000';
        return `0: 0100007F:0949 0100007F:C350 01 ${count}:00000000 01:00000014 ${count}`;
      },
      notifyOwnAgent: (notice) => this.nodes.get(id)?.relay.serve(notice),
      notify: async (request) => {
        if (this.#leader === undefined) throw notLeader(undefined);
        return this.#leader.listeners.notify(request, id);
      },
    });
  }

  /** Ends the term of the leader and, with an id, begins that of another one. */
  async elect(id?: string): Promise<void> {
    this.#leader?.listeners.stop();
    this.#leader = undefined;
    if (id !== undefined) {
      const listeners = new Listeners({ store: this.store });
      listeners.start();
      this.#leader = { id, listeners };
    }
    for (const { relay } of this.nodes.values()) relay.sessionChanged();
    await settle();
  }

  async addNode(id: string, handlers: Handlers<typeof EchoService>): Promise<Member> {
    await this.store.update((tx) => {
      const description = NodeDescription.create({ hostname: `host-${id}` });
      const status = NodeStatus.create({ state: NodeStatusState.READY });
      tx.create('node', Node.create({ id, description, status }));
    });
    const links = new Map<string, LocalLink>();
    const linkTo = (name: string): LocalLink => {
      const link = links.get(name) ?? new LocalLink(peerOf('worker', id), this.clock);
      links.set(name, link);
      return link;
    };
    const relay = new Relay({
      clock: this.clock,
      random: this.#random,
      log: nullLogger,
      service: EchoService,
      handlers,
      leader: () =>
        this.#leader &&
        linkTo('leader').client(RelayService, {
          ...this.#leader.listeners.handlers,
          ...this.calls(this.#leader.id).handlers,
        }),
      connect: (_address, managerId) => {
        if (this.unreachable.has(managerId)) throw new ShoalError('unavailable', 'no connection');
        return linkTo(managerId).client(RelayService, this.calls(managerId).handlers);
      },
    });
    const member = { relay, links };
    this.nodes.set(id, member);
    relay.start();
    await settle();
    return member;
  }

  async setState(nodeId: string, state: NodeStatusState): Promise<void> {
    await this.store.update((tx) => {
      const node = must(tx.node.get(nodeId), 'added by the test');
      tx.update('node', { ...node, status: NodeStatus.create({ state }) });
    });
    await settle();
  }

  calls(managerId: string): NodeCalls {
    return must(this.managers.get(managerId), 'tests know two managers');
  }

  client(managerId: string, nodeId: string, useSession = false): Client<typeof EchoService> {
    return createClient(EchoService, this.calls(managerId).channel(nodeId, { useSession }));
  }

  async stop(): Promise<void> {
    for (const calls of this.managers.values()) calls.stop();
    for (const { relay } of this.nodes.values()) await relay.stop();
    await this.elect();
  }
}
