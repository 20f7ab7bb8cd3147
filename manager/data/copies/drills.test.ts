import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { copyStack } from '#manager/control/copies/begin';
import { context } from '#manager/control/testing/fixture';
import { hourMs, minuteMs } from '#manager/data/backups/testing/site';
import { judgeDrill } from '#manager/health/problems/copies';
import { JobSchedules } from '#manager/tasks/cron/job-schedules';
import { msOfTimestamp } from '#model/base/time';
import { isBetweenRuns } from '#model/schedule/status';
import { ContainerSpec, CreateOneOffTaskRequest, type DrillStatus } from '#proto/gen/swarm';
import { drillStatuses } from './drill-status.ts';
import { type DrillOrder, type DrillOutcome, Drills } from './drills.ts';
import { drillMsMax } from './limits.ts';
import { job, Shop } from './testing/shop.ts';

const drill = { ...job, labels: { 'shoal.drill': '@weekly' } };

/** The leader's loop, with a runner whose drills end when the test says so. */
class Leader {
  readonly runs: (DrillOrder & { readonly end: PromiseWithResolvers<DrillOutcome> })[] = [];
  readonly #shop: Shop;
  #loop: Drills | undefined;
  #forced = 0;

  static with(body: (leader: Leader, shop: Shop) => Promise<void>): Promise<void> {
    return Shop.with(async (shop) => {
      const leader = new Leader(shop);
      await shop.create('shop_check', drill);
      await leader.change();
      await body(leader, shop).finally(() => leader.stop());
    });
  }

  constructor(shop: Shop) {
    this.#shop = shop;
  }

  async stop(): Promise<void> {
    await this.#loop?.stop();
  }

  async change(): Promise<void> {
    const { deps } = this.#shop.site;
    await this.stop();
    const run = (order: DrillOrder, signal: AbortSignal): Promise<DrillOutcome> => {
      const end = Promise.withResolvers<DrillOutcome>();
      this.runs.push({ ...order, end });
      return abortable(end.promise, signal);
    };
    this.#loop = new Drills({
      ...{ ...deps, log: nullLogger, drillRunner: { run } },
      copyStack: (...call) => copyStack(deps, ...call),
    });
    this.#loop.start();
    await settle();
  }

  runNow(name = 'shop_check'): Promise<void> {
    return this.#shop.update(name, { ...drill, task: { forceUpdate: ++this.#forced } });
  }

  async end(error: string, output: string[] = []): Promise<void> {
    this.runs.at(-1)?.end.resolve({ error, output });
    await settle();
  }

  get status(): DrillStatus | undefined {
    const { store, clock } = this.#shop.site;
    return drillStatuses(store.view, clock.now()).find((one) => one.serviceName === 'shop_check');
  }

  get problems(): string[] {
    const symptoms = judgeDrill(this.#shop.service('shop_check'), this.#shop.site.clock.now());
    return symptoms.map(({ problem }) => problem?.cause ?? '');
  }
}

test('drill: fails, then passes → one problem until then; its measures; no copy stays', () =>
  Leader.with(async (leader, shop) => {
    await leader.runNow();
    const stack = shop.copies[0]?.stack;
    assert.deepEqual([leader.runs[0]?.job, leader.status?.nextAt], [`${stack}_check`, undefined]);
    await leader.end('0 orders', ['first', 'second']);
    assert.deepEqual(leader.status?.output, ['first', 'second']);
    await leader.runNow();
    assert.deepEqual(leader.problems, ['the last drill failed: 0 orders']);
    await shop.site.pass(5_000);
    await shop.endRestores();
    await shop.step('FINISH', shop.copies[0]?.stack);
    await leader.end('');
    const { restoreMs, dataAgeMs, passedAt } = leader.status ?? {};
    assert.deepEqual([restoreMs, dataAgeMs, Boolean(passedAt)], [5_000, minuteMs, true]);
    assert.deepEqual([leader.problems, shop.copies], [[], []]);
  }));

test('drill: another service of the stack has a password → the runner gets a mask for it', () =>
  Leader.with(async (leader, shop) => {
    const container = { image: 'mail', env: ['SMTP_PASSWORD=Sup3r-99'] };
    await shop.create('shop_mail', { task: { container: ContainerSpec.create(container) } });
    await leader.runNow();
    assert.equal(leader.runs[0]?.mask().apply('login Sup3r-99'), 'login ***');
  }));

test('drill: its time comes, also while the swarm has no leader → it runs once', () =>
  Leader.with(async (leader, { site }) => {
    const schedules = new JobSchedules({ ...site.deps, log: nullLogger });
    site.clock.jump(30 * 24 * hourMs);
    schedules.start();
    await settle();
    await leader.end('');
    await site.pass(minuteMs);
    await schedules.stop();
    assert.equal(leader.runs.length, 1);
    assert.ok(msOfTimestamp(leader.status?.nextAt) > site.clock.now());
  }));

test('drill: a label that cannot work → refused', () =>
  Shop.with(async (shop) => {
    const withLabels = (labels: object) => ({ ...job, labels: { ...drill.labels, ...labels } });
    for (const [name, parts, reason] of [
      ['shop_web', { labels: drill.labels }, /only a job can be a drill/],
      ['check', drill, /this job has none/],
      ['shop_check', withLabels({ 'shoal.schedule': '@daily' }), /its own times/],
      ['shop_check', withLabels({ 'shoal.drill': '0 0 30 2 *' }), /never due/],
    ] as const)
      await assert.rejects(shop.create(name, parts), reason);
  }));

test('drill: two are due → the second begins when the copy of the first is gone', () =>
  Leader.with(async (leader, shop) => {
    await shop.create('shop_audit', drill);
    for (const name of ['shop_check', 'shop_audit']) await leader.runNow(name);
    await shop.report('w2', shop.copies[0]?.id ?? '');
    await leader.end('');
    assert.equal(leader.runs.length, 1);
    await shop.report('w2');
    assert.deepEqual([leader.runs[1]?.job.endsWith('_audit'), shop.copies.length], [true, 1]);
  }));

test('drill: it hangs → stopped, and failed', () =>
  Leader.with(async (leader, shop) => {
    await leader.runNow();
    await shop.site.pass(drillMsMax - 1);
    assert.deepEqual([leader.problems, shop.copies.length], [[], 1]);
    await shop.site.pass(1);
    const failure = 'the last drill failed: it was stopped after 12 hours';
    assert.deepEqual([leader.problems, shop.copies], [[failure], []]);
  }));

test('drill: the leader changes → a new copy, up to three times', () =>
  Leader.with(async (leader, shop) => {
    await leader.runNow();
    for (let change = 0; change < 3; change++) await leader.change();
    assert.deepEqual([new Set(leader.runs.map(({ job }) => job)).size, shop.copies], [3, []]);
    assert.match(leader.problems.join(), /the leader changed during each of 3 attempts/);
  }));

test('drill: forced again and again → each replaces the one before, and none counts as an attempt', () =>
  Leader.with(async (leader, shop) => {
    for (let run = 0; run < 4; run++) await leader.runNow();
    assert.deepEqual([leader.runs.length, shop.copies.length, leader.problems], [4, 1, []]);
  }));

test('drill: its backup is gone → failed without a copy', () =>
  Leader.with(async (leader, { site }) => {
    site.lose(site.snapshots('shop_data')[0]?.id ?? '', 'snapshot');
    await leader.runNow();
    assert.deepEqual(leader.runs, []);
    assert.match(leader.problems.join(), /failed: cannot copy stack shop: .*shop_data/);
  }));

test('drill: no leader begins or ends it → overdue', () =>
  Leader.with(async (leader, { site }) => {
    await leader.stop();
    await site.pass(7 * 24 * hourMs + 11 * minuteMs);
    assert.match(leader.problems.join(), /overdue/);
    await leader.runNow();
    await site.pass(drillMsMax);
    assert.deepEqual(leader.problems, []);
    await site.pass(11 * minuteMs);
    assert.match(leader.problems.join(), /overdue/);
  }));

test('drill: a command, or its label is removed amid a run → the job does not run in production', () =>
  Leader.with(async (leader, shop) => {
    const run = CreateOneOffTaskRequest.create({ serviceId: shop.service('shop_check').id });
    await assert.rejects(shop.site.control.createOneOffTask(run, context), /only in a copy/);
    await leader.runNow();
    await shop.update('shop_check', { ...job, task: { forceUpdate: 1 } });
    assert.deepEqual([isBetweenRuns(shop.service('shop_check')), shop.copies], [true, []]);
  }));
