import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { isShoalError, type ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { shortId } from '#lib/restic/problems';
import type { Snapshot } from '#lib/restic/types';
import { context } from '#manager/control/testing/fixture';
import { namedGapsMax } from '#manager/data/backups/restore/gaps';
import { BackupSite, hourMs, minuteMs } from '#manager/data/backups/testing/site';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { readSnapshot } from '#manager/state/store/snapshot';
import { accessOf, putTarget } from '#model/backups/targets';
import { volumeOperations } from '#model/volumes/operations';
import { putTracked, trackedVolumes } from '#model/volumes/tracked';
import { RestoreBackupRequest, type StoreSnapshot, VolumeOperationPhase } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { planRebuild } from './rebuild-state.ts';
import { readChosenState } from './state-choice.ts';

const { signal } = context;
const random = seededRandom(1);
const rootCa = rootCaOf(createClusterSecurity(random, 0));

type File = Parameters<BackupSite['lose']>[1];
type Series = 'db' | '';

/** What a restore takes or offers, and the text that it shows before it goes on. */
interface Answer {
  readonly id: string | undefined;
  readonly question: string;
}

function answerOf(error: unknown): Answer {
  if (!isShoalError(error, 'failed_precondition')) throw error;
  const { message } = error as ShoalError;
  return { id: /newest intact .*? --id (\w+)/.exec(message)?.[1], question: message };
}

/** Knows in which order the backups were really made, and which files the test has deleted. */
class History {
  readonly site: BackupSite;
  /** The backups that have succeeded, oldest first. */
  readonly #good: Record<Series, string[]> = { db: [], '': [] };
  readonly #lost = new Set<string>();
  /** An upload was killed after the last backup, and the swarm that could tell is gone. */
  #hasCutUpload = false;

  constructor(site: BackupSite) {
    this.site = site;
  }

  async backUp(): Promise<void> {
    await this.site.backUp('db');
    this.#good.db.push(must(this.site.status('db').volume?.lastBackup, 'it has succeeded').id);
    this.#hasCutUpload = false;
  }

  /** restic has saved a snapshot, and the node dies before the receipt. */
  async killUpload(losesSwarm: boolean): Promise<void> {
    const { site } = this;
    const operation = must((await site.run('db'))[0], 'it has begun');
    const volumeId = operation.volumes[0]?.id ?? '';
    site.lose((await site.upload('far', { volumeId, operationId: operation.id })).id, 'receipt');
    this.#hasCutUpload = true;
    if (losesSwarm) {
      await site.store.update((tx) => volumeOperations.put(tx, operation.id, undefined));
      return this.rebuild();
    }
    await site.finish('killed', 0, [{ ...operation, phase: VolumeOperationPhase.UPLOADING }]);
  }

  /** `age` 0 is the newest backup that retention has left. */
  lose(series: Series, age: number, file: File): void {
    const id = this.#kept(series).at(-1 - age);
    if (id === undefined) return;
    this.site.lose(id, file);
    this.#lost.add(`${id} ${file}`);
  }

  /** The swarm goes on with a new lineage, and knows of its volume only what its state says. */
  async rebuild(): Promise<void> {
    const { site } = this;
    const [, state] = await this.#chooseState();
    const resources = state ? state.content.resources : [];
    const records = resources.filter(({ kind }) => kind === trackedVolumes.kind);
    const { lineage, formerLineages } = site.target();
    await site.store.update((tx) => {
      for (const record of records) putTracked(tx, trackedVolumes.of(record));
      for (const { id } of volumeOperations.all(tx)) volumeOperations.put(tx, id, undefined);
      const next = { lineage: `${lineage}+`, formerLineages: [...formerLineages, lineage] };
      putTarget(tx, { ...site.target(), ...next });
    });
    await site.changeLeader();
    await site.run('');
  }

  async check(): Promise<void> {
    const { site } = this;
    const last = must(this.#good.db.at(-1), 'there is a backup');
    assert.ok(this.#kept('db').includes(last), 'retention keeps the newest backup');
    const recorded = site.status('db').volume?.lastBackup?.id;
    this.#judge('db', await this.#restore(), recorded);
    // The leader may have begun to save its state meanwhile, and then removes an older one.
    await site.pass(0);
    // The model numbers its ids.
    const states = site.snapshots('').map(({ id }) => id);
    this.#good[''] = [...new Set([...this.#good[''], ...states])].sort();
    const [answer, state] = await this.#chooseState();
    this.#judge('', answer, undefined);
    // For a state from before the last rebuild, the later backups are those of another copy.
    if (state?.snapshot.lineage !== site.target().lineage) return;
    await this.#checkRebuild(state.snapshot, state.content);
  }

  #has(id: string, file: File): boolean {
    return !this.#lost.has(`${id} ${file}`);
  }

  /** Those that retention has not removed. */
  #kept(series: Series): string[] {
    const listed = this.site.snapshots(series).map(({ id }) => id);
    return this.#good[series].filter((id) => listed.includes(id) || !this.#has(id, 'snapshot'));
  }

  /** `recorded` is the last backup that the swarm's state knows. */
  #judge(series: Series, { id, question }: Answer, recorded: string | undefined): void {
    const isConfirmed = (one: string): boolean => this.#has(one, 'receipt') || one === recorded;
    const isWhole = (one: string): boolean => this.#has(one, 'snapshot') && this.#has(one, 'data');
    const isUsable = (one: string): boolean => isWhole(one) && (series === '' || isConfirmed(one));
    const kept = this.#kept(series);
    const usable = kept.findLast(isUsable);
    assert.equal(id && shortId(id), usable && shortId(usable), `the newest whole: ${question}`);
    // Nothing is left of a backup that has lost both files, and that the state does not name.
    const newest = kept.findLast((one) => this.#has(one, 'snapshot') || isConfirmed(one));
    if (newest !== undefined && newest !== usable) {
      const isCrowded = question.split('because').length > namedGapsMax;
      assert.ok(question.includes(shortId(newest)) || isCrowded, `${newest} in "${question}"`);
    }
    const isPlain = usable === kept.at(-1) && (series === '' || !this.#hasCutUpload);
    if (isPlain) assert.equal(question, '', 'no false alarm');
  }

  async #restore(backupId = ''): Promise<Answer> {
    const request = RestoreBackupRequest.create({ volumeName: 'db', backupId, isDryRun: true });
    const answer = await this.site.control
      .restoreBackup(request, context)
      .then(({ operation }) => ({ id: operation?.volumes[0]?.backup?.id, question: '' }), answerOf);
    if (answer.question !== '' && answer.id !== undefined) {
      assert.equal((await this.#restore(answer.id)).question, '', 'the advice works');
    }
    return answer;
  }

  #list(): Promise<Snapshot[]> {
    return this.site.repositories.list(accessOf(this.site.store.view, 'far'), signal, true);
  }

  /** Returns the answer, and the state that the user gets in the end. */
  async #chooseState() {
    const { repositories, store, clock } = this.site;
    const listed = await this.#list();
    const read = (backupId: string) =>
      readChosenState(listed, { url: '', atMs: undefined, backupId }, clock.now(), async ({ id }) =>
        readSnapshot(await repositories.downloadState(accessOf(store.view, 'far'), id, signal)),
      );
    const answer = await read('').then(
      ({ snapshot }): Answer => ({ id: snapshot.id, question: '' }),
      (error: unknown) =>
        isShoalError(error, 'not_found') ? { id: undefined, question: 'none' } : answerOf(error),
    );
    return [answer, answer.id === undefined ? undefined : await read(answer.id)] as const;
  }

  async #checkRebuild(snapshot: Snapshot, state: StoreSnapshot): Promise<void> {
    const { repositories, store, clock } = this.site;
    const [record] = state.resources
      .filter(({ kind }) => kind === trackedVolumes.kind)
      .map((resource) => trackedVolumes.of(resource));
    if (record === undefined) return;
    const head = { clusterId: 'cluster-1', createdAt: '', shoal: '0.7.0' };
    const addresses = { listenAddr: '', advertiseAddr: '' };
    const choice = { passphrase: '', atMs: undefined, backupId: '' };
    const consent = { allowsEmpty: false, allowsOlder: false, isDryRun: true };
    const { plan } = await planRebuild(
      { snapshot, head, state, listed: await this.#list(), next: undefined },
      { ...accessOf(store.view, 'far'), ...addresses, ...choice },
      { ...consent, isRehearsal: false, machines: {}, skippedVolumes: [], hostname: 'w1' },
      { clock, random, repositories },
      signal,
    );
    const { backup, passedOver } = must(plan.rebuild?.volumes[0], 'the plan has the volume');
    const question = passedOver.map(({ id, flaw }) => `${shortId(id)} because ${flaw}`).join();
    this.#judge('db', { id: backup?.id, question }, record.lastBackup?.id);
  }
}

type Step = readonly [string, (history: History) => unknown];

const spans = [12 * minuteMs, 30 * hourMs, 8_760 * hourMs];
const backUp: Step = ['back up', (history) => history.backUp()];

const steps = fc.oneof(
  { arbitrary: fc.constant(backUp), weight: 3 },
  fc.constant<Step>(['save the state', ({ site }) => site.run('')]),
  fc.constantFrom<Step>(
    ...spans.slice(0, 2).map((ms): Step => [`wait ${ms}`, ({ site }) => site.pass(ms)]),
    ['change the leader', ({ site }) => site.changeLeader()],
    ['rebuild', (history) => history.rebuild()],
  ),
  {
    arbitrary: fc
      .constantFrom(...spans, ...spans.map((ms) => -ms))
      .map((ms): Step => [`jump ${ms}`, ({ site }) => site.clock.jump(ms)]),
    weight: 2,
  },
  fc
    .boolean()
    .map((isLost): Step => [`kill, swarm lost: ${isLost}`, (one) => one.killUpload(isLost)]),
  {
    arbitrary: fc
      .tuple(
        fc.constantFrom<Series>('db', ''),
        fc.constantFrom(0, 0, 1),
        fc.constantFrom<File>('snapshot', 'receipt', 'data'),
      )
      .map((loss): Step => [`lose ${loss}`, (history) => history.lose(...loss)]),
    weight: 2,
  },
);

test('restore: any clocks, leaders, killed uploads and lost files → the newest whole backup, or a question', () =>
  fc.assert(
    fc.property(
      fc.constantFrom('last=1', 'last=3', 'daily=2', 'hourly=2 monthly=2'),
      fc.array(steps, { minLength: 8, maxLength: 20 }),
      (keep, all) =>
        BackupSite.with(async (site) => {
          await site.store.update((tx) => {
            for (const cluster of tx.cluster.all()) tx.update('cluster', { ...cluster, rootCa });
          });
          await site.addTarget({ keep });
          await site.deploy('db', { db: { keep } });
          const history = new History(site);
          for (const [, step] of [backUp, ...all]) {
            await step(history);
            await site.pass(1_000);
            await history.check();
          }
        }),
    ),
    { numRuns: runs(200, 20), seed: 1 },
  ));
