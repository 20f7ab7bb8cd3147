/** `npm run bench -- edge`: the edge beside Traefik, in front of the same tasks. */

import { spawnSync } from 'node:child_process';
import { EdgeLab } from '../../e2e/edge/edge-lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { ratioAtMost, valueAtMost } from '../../measure/goal.ts';
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { skipWithoutClients } from '../../support/current-clients.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import { closingServers, failedPosts, withServer } from './closes.ts';
import { guardedSites, passwordFlag, startGuardedSites } from './options.ts';
import { type Frontend, startEdge, startTraefik } from './proxies.ts';
import { type Batch, cpuPerRequest, postFlag, protocols, updateUnderLoad } from './requests.ts';
import { addRoutes, memoryOf, timeNewRoute } from './routes.ts';

const full = { requests: 30_000, posts: 10_000, updates: 20, routes: 1_000 };
const brief = { requests: 3_000, posts: 1_000, updates: 2, routes: 100 };
type Sizes = typeof full & { readonly rounds: number };
/** A daemon that has become idle returns its garbage within this time. */
const settleMs = 30_000;

const cpuGoals = {
  'GET, HTTP/1.1': 0.9,
  'GET, HTTP/2': 0.6,
  'nine GETs to one POST': 1,
  'POST, HTTP/1.1': 0.7,
  'POST, HTTP/2': 0.5,
};

function loadsOf(lab: EdgeLab, requests: number): Record<keyof typeof cpuGoals, Batch[]> {
  const [get, post] = [protocols['HTTP/1.1'], postFlag(lab)];
  return {
    'GET, HTTP/1.1': [[requests, get]],
    'GET, HTTP/2': [[requests, protocols['HTTP/2']]],
    'nine GETs to one POST': [
      [requests * 0.9, [...get, '--clients=29']],
      [requests / 10, [...get, post, '--clients=3']],
    ],
    'POST, HTTP/1.1': [[requests, [...get, post]]],
    'POST, HTTP/2': [[requests, [...protocols['HTTP/2'], post]]],
  };
}

function metricsOf({ posts, updates, routes }: Sizes): Metric[] {
  const cpu = Object.entries(cpuGoals).map(([id, ratio]) => ({
    id,
    what: `processor time per HTTPS request: ${id}`,
    unit: 'µs',
    goal: ratioAtMost(ratio),
  }));
  const guarded = guardedSites.map(({ id }) => ({
    id,
    what: `  HTTP/2 with ${id}, headers and the log`,
    unit: 'µs',
    goal: ratioAtMost(0.8),
  }));
  const closes = closingServers.flatMap(({ name, what }) => [
    { id: name, what: `failed POSTs of ${posts}: ${what}`, unit: '' },
    { id: `${name} never`, what: '  with repeat=never', unit: '' },
  ]);
  return [
    ...cpu,
    ...guarded,
    ...closes,
    { id: 'failed', what: `failed requests in ${updates} updates`, unit: '', goal: valueAtMost(0) },
    { id: 'sent', what: '  of', unit: '' },
    { id: 'new', what: 'a new route answers on all nodes', unit: 's', goal: valueAtMost(1) },
    { id: 'new among', what: `  among ${routes} routes`, unit: 's', goal: valueAtMost(1) },
    { id: 'memory', what: `${routes} routes on a worker`, unit: 'MB', goal: valueAtMost(100) },
    { id: 'proxy', what: '  HAProxy', unit: 'MB' },
    { id: 'private', what: '    private', unit: 'MB' },
    { id: 'daemon', what: '  growth of shoald', unit: 'MB' },
    { id: 'fresh', what: '  both, right after the routes were added', unit: 'MB' },
  ];
}

interface Side {
  readonly proxy: Frontend;
  readonly results: SampleCollector;
}

async function measureRequests(lab: EdgeLab, sides: readonly Side[], sizes: Sizes): Promise<void> {
  // Round 0 warms the application and the proxies up.
  for (let round = 0; round <= sizes.rounds; round++) {
    for (const [id, batches] of Object.entries(loadsOf(lab, sizes.requests))) {
      for (const { proxy, results } of sides) {
        const micros = await cpuPerRequest(lab, proxy, batches);
        if (round > 0) results.add({ [id]: micros });
      }
    }
  }
}

async function measureOptions(lab: EdgeLab, sides: readonly Side[], sizes: Sizes): Promise<void> {
  const flags = [...protocols['HTTP/2'], passwordFlag];
  for (let round = 0; round <= sizes.rounds; round++) {
    for (const { id, host } of guardedSites) {
      for (const { proxy, results } of sides) {
        const micros = await cpuPerRequest(lab, proxy, [[sizes.requests / 3, flags]], host);
        if (round > 0) results.add({ [id]: micros });
      }
    }
  }
}

async function measureCloses(lab: EdgeLab, sides: readonly Side[], sizes: Sizes): Promise<void> {
  for (const server of closingServers) {
    const { name } = server;
    const measure = async (id: string, measured: readonly Side[]): Promise<void> => {
      for (let round = 0; round < sizes.rounds; round++) {
        for (const { proxy, results } of measured) {
          results.add({ [id]: await failedPosts(lab, proxy, server, sizes.posts) });
        }
      }
    };
    if (!server.isInstalled) {
      process.stdout.write(`${name} is not installed\n`);
      continue;
    }
    await withServer(lab, server, async () => {
      await measure(name, sides);
      await lab.mustShoal('m1', `service update --route-repeat never ${name}`);
      await measure(`${name} never`, sides.slice(0, 1));
    });
  }
}

async function measureUpdates(lab: EdgeLab, sides: readonly Side[], sizes: Sizes): Promise<void> {
  const proxies = sides.map(({ proxy }) => proxy);
  const tallies = await updateUnderLoad(lab, proxies, sizes.updates);
  for (const [index, { failed, requests }] of tallies.entries()) {
    sides[index]?.results.add({ failed, sent: requests });
  }
  for (const failure of tallies[0]?.failures ?? []) process.stdout.write(`${failure}\n`);
}

async function measureRoutes(
  lab: EdgeLab,
  { proxy, results }: Side,
  { rounds, routes }: Sizes,
  idleDaemonMB: number,
): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    results.add({ new: await timeNewRoute(lab, proxy, `first-${round}.internal`) });
  }
  await addRoutes(lab, proxy, routes);
  for (let round = 0; round < rounds; round++) {
    results.add({ 'new among': await timeNewRoute(lab, proxy, `later-${round}.internal`) });
  }
  const fresh = memoryOf(lab, 'w1');
  results.add({ fresh: fresh.proxyMB + fresh.daemonMB - idleDaemonMB });
  await pause(settleMs);
  const { proxyMB, daemonMB } = memoryOf(lab, 'w1');
  const growthMB = daemonMB - idleDaemonMB;
  results.add({ memory: proxyMB + growthMB, proxy: proxyMB, daemon: growthMB });
  results.add({ private: memoryOf(lab, 'w1', 'Anonymous').proxyMB });
}

export async function runEdge({ quick, rounds, chosen, alone }: BenchOptions): Promise<boolean> {
  const sizes = { ...(quick ? brief : full), rounds };
  const [own, peer] = [new SampleCollector(), new SampleCollector()];
  const report = (): void => {
    const table = renderReport({
      metrics: metricsOf(sizes),
      own: { title: 'Shoal', samples: own.samples },
      peer: { title: 'Traefik', samples: peer.samples },
    });
    process.stdout.write(`${table}\n`);
  };
  const lab = new EdgeLab(1, 2);
  const env = { ...process.env, ...lab.environment };
  const release = downAtExit([{ downNow: () => spawnSync(labScript, ['down'], { env }) }], report);
  try {
    await lab.start();
    if (isChosen(chosen, 'routes')) await pause(settleMs);
    const { daemonMB } = memoryOf(lab, 'w1');
    const edge = { proxy: await startEdge(lab), results: own };
    const sides = [edge];
    if (isChosen(chosen, 'options')) await startGuardedSites(lab);
    if (skipWithoutClients) process.stdout.write(`no Traefik: ${skipWithoutClients}\n`);
    else if (!alone) sides.push({ proxy: await startTraefik(lab), results: peer });
    if (isChosen(chosen, 'requests')) await measureRequests(lab, sides, sizes);
    if (isChosen(chosen, 'options')) await measureOptions(lab, sides, sizes);
    if (isChosen(chosen, 'closes')) await measureCloses(lab, sides, sizes);
    if (isChosen(chosen, 'updates')) await measureUpdates(lab, sides, sizes);
    if (isChosen(chosen, 'routes')) await measureRoutes(lab, edge, sizes, daemonMB);
    report();
    return true;
  } finally {
    release();
    await lab.down();
  }
}
