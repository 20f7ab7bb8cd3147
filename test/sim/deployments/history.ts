/** One stack's life in the simulator: random edits and rollbacks, each judged by the oracle. */
import assert from 'node:assert/strict';
import { must } from '#lib/assert';
import { messageOf } from '#lib/errors';
import type { Random } from '#lib/random';
import { isHarmful } from '#model/base/finding';
import { TaskState } from '#proto/gen/swarm';
import type { Api } from '#services/shared/client/api';
import { loadCompose } from '#services/shared/compose/load';
import type { DeployContext } from '#services/workflows/deploy/context';
import { rollback } from '#services/workflows/deploy/history/rollback';
import { errorText } from '#services/workflows/deploy/history/run';
import type { Finding } from '#services/workflows/deploy/plan/types';
import { deployStack } from '#services/workflows/deploy/stack/deploy';
import type { StackSource } from '#services/workflows/deploy/stack/source';
import type { SimCluster } from '../cluster/cluster.ts';
import { formSwarm } from '../cluster/form.ts';
import { simulate, until } from '../cluster/story.ts';
import { runningContainers } from '../cluster/support/services.ts';
import { pick } from '../world/world.ts';
import { clientOf } from './api.ts';
import { addService, edit, type File, nodes, stack, textOf } from './files.ts';
import {
  doubleWriters,
  type Fact,
  leftData,
  lostSites,
  risks,
  splitData,
  tells,
} from './oracle.ts';
import { checkRevisions, checkVersions, lastNumber } from './records.ts';
import { linesOf, replicasOf, type Scene, sceneOf, sitesOf } from './scene.ts';

const waitTimeout = 40_000;
const stepMsMax = 3 * waitTimeout;
/** Nodes report their volumes, and proxies get their routes. */
const settleMs = 2_000;
/** A client that polls less often saves most of the processor time. */
const pollMsMin = 1_000;

function sourceOf(file: File): StackSource {
  const unused = (): never => assert.fail('the files need nothing else');
  const outside = { variable: () => undefined, resolvePath: String, readFile: unused };
  const loaded = loadCompose([{ name: 'compose.yaml', text: textOf(file) }], outside);
  const files = {
    kindOf: unused,
    read: unused,
    follow: unused,
    owner: unused,
    fingerprint: unused,
  };
  return {
    loaded,
    files,
    loginHeaders: unused,
    build: unused,
    checkBuild: unused,
    secretTexts: () => [],
  };
}

interface Outcome {
  readonly before: Scene;
  readonly after: Scene;
  readonly findings: readonly Finding[];
  /** What was true at some moment of the command. */
  readonly passing: readonly Fact[];
  readonly result: 'done' | 'refused' | 'failed';
}

class History {
  readonly #cluster: SimCluster;
  readonly #lines: string[];
  readonly #random: Random;
  readonly #api: Api;
  readonly #deployed = new Map<number, { readonly file: File; readonly scene: Scene }>();
  readonly #pruned = new Map<string, number>();
  readonly #past: Scene[] = [];
  #file: File = [];
  /** All names have three digits. */
  #names = 100;

  constructor(cluster: SimCluster, lines: string[]) {
    this.#cluster = cluster;
    this.#lines = lines;
    this.#random = cluster.world.fork();
    this.#api = clientOf(must(cluster.leader, 'the swarm has formed'));
    cluster.on('commit', ({ changes }, view) => {
      for (const { table, kind, object } of changes) {
        if (table === 'service' && kind === 'remove') this.#pruned.set(object.id, lastNumber(view));
      }
    });
  }

  async step(): Promise<void> {
    const targets = [...this.#deployed.keys()].slice(-4, -1);
    const goesBack = targets.length > 0 && this.#random.integer(6) === 0;
    const prune = this.#random.integer(4) > 0;
    const { before, after, result } = await (goesBack
      ? this.#rollBack(pick(this.#random, targets), prune)
      : this.#deploy(prune));
    if (result === 'failed') await this.#recover();
    const { view } = this.#cluster;
    const scene = sceneOf(this.#cluster);
    if (result !== 'refused') this.#deployed.set(lastNumber(view), { file: this.#file, scene });
    const started = after.replicas
      .map(({ taskId }) => taskId)
      .filter((id) => before.replicas.every(({ taskId }) => taskId !== id));
    checkVersions(view, scene, this.#deployed, goesBack || result === 'failed' ? [] : started);
    checkRevisions(view, this.#pruned);
  }

  async removeStack(): Promise<void> {
    for (const { id } of this.#cluster.view.service.all())
      await this.#api.delete(`/services/${id}`);
    await this.#cluster.sleep(settleMs);
    assert.equal(lastNumber(this.#cluster.view), 0, 'the records go with the stack');
    checkRevisions(this.#cluster.view, this.#pruned);
  }

  async #deploy(prune: boolean): Promise<Outcome> {
    const file = structuredClone(this.#file);
    const draw = {
      file,
      random: this.#random,
      fresh: (prefix: string): string => `${prefix}${this.#names++}`,
    };
    while (this.#file.length === 0 && file.length < 2) addService(draw);
    const edits = Array.from({ length: pick(this.#random, [1, 1, 2, 3]) }, () => edit(draw));
    const flags = { prune, waitTimeout, resolveImage: 'never' };
    const outcome = await this.#run(
      `deploy${prune ? ' --prune' : ''}: ${edits.join(', ')}`,
      async (context) => void (await deployStack(context, stack, sourceOf(file), flags)),
    );
    const leftovers = outcome.after.replicas.filter(({ service }) =>
      file.every(({ name }) => `${stack}_${name}` !== service),
    );
    this.#judge(
      outcome,
      leftovers.map(({ service }) => ['leftover', service]),
    );
    if (outcome.result === 'done') this.#file = file;
    return outcome;
  }

  async #rollBack(to: number, prune: boolean): Promise<Outcome> {
    const outcome = await this.#runRollback(to, prune);
    this.#judge(outcome, []);
    if (outcome.result === 'done') this.#file = must(this.#deployed.get(to), 'it is a target').file;
    return outcome;
  }

  async #recover(): Promise<void> {
    const { result } = await this.#runRollback(Math.max(...this.#deployed.keys()), true);
    assert.equal(result, 'done', 'a failed deployment can be undone');
  }

  #runRollback(to: number, prune: boolean): Promise<Outcome> {
    return this.#run(`rollback --to ${to}${prune ? ' --prune' : ''}`, (context) =>
      rollback(context, stack, { to: String(to), prune, waitTimeout }),
    );
  }

  async #run(title: string, command: (context: DeployContext) => Promise<void>): Promise<Outcome> {
    const cluster = this.#cluster;
    const before = sceneOf(cluster);
    this.#past.push(before);
    const number = lastNumber(cluster.view);
    const findings: Finding[] = [];
    const passing: Fact[] = [];
    const stops = [
      cluster.on('proxy', (_host, { routes }) =>
        passing.push(...lostSites(before.sites, sitesOf(routes))),
      ),
      cluster.on('container', () => passing.push(...doubleWriters(before, sceneOf(cluster)))),
    ];
    this.#lines.push(`${number + 1}. ${title}`);
    let result: Outcome['result'] = 'done';
    try {
      await command({
        client: () => this.#api,
        print: () => undefined,
        note: () => undefined,
        onFinding: (finding) => findings.push(finding as Finding),
        confirm: async () => true,
        nowMs: () => cluster.nowMs,
        sleep: (ms) => cluster.sleep(Math.max(ms, pollMsMin)),
        onInterrupt: () => () => undefined,
      });
      await until(cluster, () =>
        runningContainers(cluster).every(
          ({ taskId }) => cluster.view.task.get(taskId)?.desiredState === TaskState.RUNNING,
        ),
      );
    } catch (error) {
      result = lastNumber(cluster.view) === number ? 'refused' : 'failed';
      if (result === 'refused' && !(error instanceof AggregateError)) throw error;
      this.#lines.push(`  ${result}: ${errorText(error)}`);
    }
    await cluster.sleep(settleMs);
    for (const stop of stops) stop();
    const after = sceneOf(cluster);
    this.#lines.push(...findings.map(({ Kind, Text }) => `  ${Kind}: ${Text}`), ...linesOf(after));
    return { before, after, findings, passing, result };
  }

  #judge({ before, after, findings, passing, result }: Outcome, leftovers: readonly Fact[]): void {
    this.#cluster.count(result);
    if (result === 'refused') assert.deepEqual(after, before, 'a refusal changes nothing');
    if (result === 'failed') {
      assert.ok(
        findings.some(({ Kind }) => Kind === 'data-left'),
        'only a replica that is kept from its data fails',
      );
    }
    if (result !== 'done') return;
    const facts = [
      ...leftovers,
      ...leftData(before, after),
      ...splitData(before, after),
      ...lostSites(before.sites, after.sites),
      ...passing.flatMap((fact): Fact[] => {
        const [kind, host = ''] = fact;
        if (kind !== 'route-lost' || !after.sites.has(host)) return [fact];
        // A stop-first update of one service has a gap, too, which is no matter of the plan.
        return before.owners.get(host) === after.owners.get(host) ? [] : [['route-gap', host]];
      }),
    ];
    for (const fact of facts) {
      assert.ok(
        findings.some((finding) => tells(finding, fact)),
        `the plan has missed ${fact.join(' ')}`,
      );
      const isLoss = ['data-left', 'route-lost'].includes(fact[0]);
      assert.ok(
        !isLoss || findings.some((finding) => tells(finding, fact) && isHarmful(finding)),
        `the plan has only advised against ${fact.join(' ')}`,
      );
      this.#cluster.count(fact[0]);
    }
    const allowed = [...facts, ...risks(before, after, this.#past)];
    if (before.replicas.every(({ service }) => replicasOf(after, service).length === 0))
      allowed.push(['stack-replaced']);
    // This model has no requests, so it cannot judge the advice about them.
    for (const finding of findings.filter(({ Kind }) => Kind !== 'request-gap')) {
      assert.ok(
        allowed.some((fact) => tells(finding, fact)),
        `false alarm: ${finding.Text}`,
      );
    }
    if (allowed.length === 0) this.#cluster.count('harmless');
  }
}

/** Returns the kinds of losses and results that have occurred. An error tells the whole history. */
export async function liveThrough(seed: number, steps: number): Promise<string[]> {
  const lines: string[] = [];
  const seen: string[] = [];
  const story = async (cluster: SimCluster): Promise<void> => {
    // A program that stops at once would never meet its successor.
    cluster.publish('app', () => ({ ignoresStopSignal: true }));
    await formSwarm(cluster, 1);
    await cluster.sleep(settleMs);
    const history = new History(cluster, lines);
    for (let step = 0; step < steps; step++) await history.step();
    await history.removeStack();
    assert.ok((cluster.world.seen.get('done') ?? 0) > steps / 3, 'enough commands succeed');
    seen.push(...cluster.world.seen.keys());
  };
  await simulate(nodes.length, story, { seed, limitMs: steps * stepMsMax }).catch(
    (cause: unknown) => {
      throw new Error([`seed ${seed}: ${messageOf(cause)}`, ...lines].join('\n'), { cause });
    },
  );
  return seen;
}
