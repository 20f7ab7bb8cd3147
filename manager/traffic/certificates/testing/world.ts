/** A store with the leader's two loops for certificates, and a model of the internet around it. */

import { parseJson, textOf } from '#lib/acme/answers';
import { cloudflareApi } from '#lib/acme/cloudflare';
import type { AcmeNetwork } from '#lib/acme/network';
import { StubAuthority } from '#lib/acme/testing/stub-authority';
import { StubCloudflare } from '#lib/acme/testing/stub-cloudflare';
import { must } from '#lib/assert';
import { unavailable, type WebRequest } from '#lib/http/web';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { defaultDirectory } from '#manager/model/acme-settings';
import { fullReconcilePeriodMs, LeaderLoop } from '#manager/state/loop/leader-loop';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { Store } from '#manager/state/store/types';
import type { ChallengeBoard } from '#manager/traffic/edge/challenges';
import { certificateOf, certificateProblemOf, hostCertificates } from '#model/edge/certificates';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  type HostCertificate,
  Secret,
  SecretSpec,
  Service,
  ServiceSpec,
} from '#proto/gen/swarm';
import { CertificateKeeper } from '../keeper.ts';
import { Orders, type OrdersDeps } from '../orders.ts';

export const edgeAddress = '203.0.113.1';
export const otherServer = '203.0.113.2';
export const silentAddress = '203.0.113.3';
export const hookUrl = 'https://hook.example.com/dns';

/** Returns the function that stops the loops. */
export function startLeader(deps: OrdersDeps): () => Promise<void> {
  const loops = [new LeaderLoop(new CertificateKeeper(deps), deps), new Orders(deps)];
  for (const loop of loops) loop.start();
  return async () => {
    for (const loop of loops) await loop.stop();
  };
}

/** The body that an edge node sends for the token. */
export function edgeAnswer({ view }: Store, token: string): string | undefined {
  const challenges = hostCertificates.all(view).map(({ challenge }) => challenge);
  return challenges.find((challenge) => challenge?.token === token)?.answer;
}

export function setAcme(store: Store, values: Record<string, string>): Promise<void> {
  return setTopic(store, 'acme', values);
}

/** Changes the `shoal.TOPIC.*` settings; the keys lack that prefix. */
export async function setTopic(
  store: Store,
  topic: string,
  values: Record<string, string>,
): Promise<void> {
  await store.update((tx) => {
    const stored = tx.cluster.get('c') ?? tx.create('cluster', Cluster.create({ id: 'c' }));
    const labels = { ...stored.spec?.annotations?.labels };
    for (const [name, value] of Object.entries(values)) labels[`shoal.${topic}.${name}`] = value;
    const spec = ClusterSpec.create({ annotations: Annotations.create({ labels }) });
    tx.update('cluster', { ...stored, spec });
  });
}

/** Creates or replaces the service; without routes, removes it. */
export async function setRoutes(store: Store, routes: string, secret?: string): Promise<void> {
  const labels = { 'shoal.route': routes, ...(secret && { 'shoal.route.certificate': secret }) };
  const spec = ServiceSpec.create({ annotations: Annotations.create({ name: 'web', labels }) });
  await store.update((tx) => {
    const stored = tx.service.get('web');
    if (routes === '') tx.remove('service', 'web');
    else if (stored) tx.update('service', { ...stored, spec });
    else tx.create('service', Service.create({ id: 'web', spec }));
  });
}

export async function setSecret(store: Store, name: string, text: string): Promise<void> {
  const annotations = Annotations.create({ name });
  const spec = SecretSpec.create({ annotations, data: Buffer.from(text) });
  await store.update((tx) => {
    for (const { id } of tx.secret.where('name', name)) tx.remove('secret', id);
    tx.create('secret', Secret.create({ id: `${name}-${store.version}`, spec }));
  });
}

export class World {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  /** Other names point to the edge. */
  readonly addresses = new Map<string, readonly string[]>();
  /** A name that begins with `*.` is a wildcard. */
  readonly aliases = new Map<string, string>();
  /** Each is `NAME VALUE`. */
  readonly records = new Set<string>();
  readonly hookRequests: WebRequest[] = [];
  /** The addresses that the leader has connected to. */
  readonly probed: string[] = [];
  readonly authorities: StubAuthority[] = [];
  /** Under the default directory's name. No request leaves the process. */
  readonly authority = this.addAuthority(defaultDirectory);
  readonly cloudflare = new StubCloudflare();
  hookStatus = 200;
  /** Whether the authority reaches the edge, whatever the leader sees. */
  isReachable = true;
  /** Whether one of the zone's two servers lacks all records. */
  isLagging = false;
  challenges: ChallengeBoard = { whenPublished: async () => {} };
  readonly #random = seededRandom(7);
  #stop = this.#start();

  addAuthority(directory: string): StubAuthority {
    const look = (type: string, host: string, token: string): readonly string[] => {
      const name = `_acme-challenge.${host}`;
      if (type === 'dns-01') return this.isLagging ? [] : this.#texts(this.#aliasOf(name) ?? name);
      return this.isReachable ? [edgeAnswer(this.store, token) ?? ''] : [];
    };
    const authority = new StubAuthority(directory, { clock: this.clock, look });
    this.authorities.push(authority);
    return authority;
  }

  /** Lets the loops run, also through the turns of the event loop that they yield. */
  async run(durationMs = 1_000): Promise<void> {
    for (let version = -1; version !== this.store.version;) {
      version = this.store.version;
      await this.clock.advanceAsync(0);
    }
    await this.clock.advanceAsync(durationMs);
  }

  /** Lets a long time pass without the rounds in between. */
  async skip(durationMs: number): Promise<void> {
    this.clock.jump(durationMs - fullReconcilePeriodMs);
    await this.run(fullReconcilePeriodMs);
  }

  async changeLeader(): Promise<void> {
    await this.#stop();
    this.#stop = this.#start();
  }

  certificate(host: string): HostCertificate {
    return must(certificateOf(this.store.view, host), `${host} has a certificate`);
  }

  problem(host: string): string {
    return certificateProblemOf(this.store.view, host, this.clock.now());
  }

  #texts(name: string): string[] {
    const pairs = [...this.records].map((record) => record.split(' '));
    const texts = pairs.flatMap(([owner, value = '']) => (owner === `${name}.` ? [value] : []));
    return [...texts, ...this.cloudflare.textsOf(name)];
  }

  /** A wildcard answers only for names without records. */
  #aliasOf(name: string): string | undefined {
    const wildcard = this.#texts(name).length === 0 ? name.replace(/^[^.]*/, '*') : '';
    return this.aliases.get(name) ?? this.aliases.get(wildcard);
  }

  #start(): () => Promise<void> {
    const network: AcmeNetwork = {
      fetch: async (request) => {
        const { origin } = new URL(request.url);
        const authority = this.authorities.find(({ directory }) => directory.startsWith(origin));
        if (authority !== undefined) return authority.fetch(request);
        if (request.url.startsWith(cloudflareApi)) return this.cloudflare.fetch(request);
        if (!request.url.startsWith(hookUrl)) throw unavailable(`cannot reach ${origin}`);
        this.hookRequests.push(request);
        const { fqdn, value } = parseJson(request.body ?? '');
        const record = `${textOf(fqdn)} ${textOf(value)}`;
        if (request.url.endsWith('/cleanup')) this.records.delete(record);
        else if (this.hookStatus === 200) this.records.add(record);
        return { status: this.hookStatus, headers: {}, body: '' };
      },
      addressesOf: async (host) => this.addresses.get(host) ?? [edgeAddress],
      getFrom: async (address, url) => {
        this.probed.push(address);
        if (address === otherServer) return { status: 200, headers: {}, body: 'parked' };
        if (address !== edgeAddress) throw unavailable(`cannot reach ${address}`);
        const body = edgeAnswer(this.store, url.slice(url.lastIndexOf('/') + 1));
        return { status: body === undefined ? 404 : 200, headers: {}, body: body ?? '' };
      },
      exchange: () => Promise.reject(unavailable('the model has no DNS server')),
      aliasOf: async (name) => this.#aliasOf(name),
      textsOf: async (name) => [this.#texts(name), this.isLagging ? [] : this.#texts(name)],
    };
    const { store, clock } = this;
    const challenges: ChallengeBoard = {
      whenPublished: (token, signal) => this.challenges.whenPublished(token, signal),
    };
    return startLeader({
      store,
      clock,
      random: this.#random,
      log: nullLogger,
      challenges,
      network,
    });
  }
}
