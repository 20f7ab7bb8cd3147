/** Users run standalone containers on attachable overlays, connect them to more, and remove them. */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import type { Standalone } from '#machine/containers/standalone/standalone';
import { onNetworks, plainRequest } from '#machine/containers/standalone/testing/records';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { hasEnded } from '../support/networks.ts';

const prefix = 'box';
const pausesMs = [0, 2_000, 10_000];

function start(cluster: SimCluster): Behaviour {
  let count = 0;
  const ask = <T>(host: SimHost, what: string, request: (it: Standalone) => Promise<T>) =>
    cluster.attempt(`${what} on ${host.name}`, () =>
      host.call(() => {
        const standalone = host.daemon?.machine?.standalone;
        if (standalone === undefined) throw new ShoalError('unavailable', 'the daemon has ended');
        return request(standalone);
      }),
    );
  const boxesOn = ({ runtime }: SimHost) =>
    runtime.containerFacts.filter(({ name }) => name.startsWith(prefix));
  const run = async (random: Random): Promise<void> => {
    const targets = cluster.view.network
      .all()
      .flatMap(({ spec }) => (spec?.attachable ? (spec.annotations?.name ?? []) : []));
    if (targets.length === 0) return;
    const host = pick(random, cluster.hosts);
    const [name, first, second] = [
      `${prefix}${++count}`,
      pick(random, targets),
      pick(random, targets),
    ];
    const image = host.runtime.addImage(`docker.io/library/${prefix}:1`).name;
    const request = plainRequest({ name, image, place: onNetworks(first) });
    const { value: id } = await ask(host, `create ${name} in ${first}`, (it) => it.create(request));
    if (id === undefined) return;
    const { error } = await ask(host, `start ${name}`, (it) => it.start(id));
    if (error === undefined) cluster.count('standalone containers on overlays');
    const wanted = { target: second, aliases: [], addresses: [] };
    const steps: readonly (readonly [string, (it: Standalone) => Promise<void>])[] = [
      [`connect ${name} to ${second}`, (it) => it.connect(id, wanted)],
      [`disconnect ${name} from ${first}`, (it) => it.disconnect(id, first)],
      [`remove ${name}`, (it) => it.remove(id, true, false)],
    ];
    for (const [what, step] of steps.filter(() => random.integer(2) === 0)) {
      await cluster.sleep(pick(random, pausesMs));
      await ask(host, what, step);
    }
  };
  return {
    operations: { 'run on a network': { everyMs: 15_000, run } },
    tearDown: async () => {
      for (const host of cluster.hosts) {
        for (const { id, name } of boxesOn(host))
          await ask(host, `remove ${name}`, (it) => it.remove(id, true, false));
      }
    },
    leftover: () => {
      const [box] = cluster.hosts.flatMap(boxesOn);
      const task = cluster.view.task.all().find((it) => it.spec?.attachment && !hasEnded(it));
      return box ? `${box.name} exists` : task && `the attachment ${task.id} holds its address`;
    },
  };
}

export const feature: Feature = {
  drivenBy: ['networks'],
  mustBeSeen: ['standalone containers on overlays'],
  start,
};
