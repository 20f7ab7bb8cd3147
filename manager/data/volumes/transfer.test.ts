import assert from 'node:assert/strict';
import { test } from 'node:test';
import { transferCalls } from '#agent/volumes/transfer-calls';
import { progressPeriodMs } from '#agent/volumes/transfer-stream';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { abortable, ignoreRejection } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { ModelCopier } from '#machine/volumes/copy/testing/model-copier';
import type { DirectLink, DirectLinks, TreeCopier } from '#machine/volumes/copy/types';
import { brokenLink } from '#model/volumes/transfer';
import { AgentService, createVolumeRef, createVolumeWork } from '#proto/gen/shoal';
import { causeDeadlineMs, copyPass, type PassProgress, type TransferDeps } from './transfer.ts';

class TestNode {
  readonly disk = new MemoryDisk();
  readonly copier: TreeCopier & { direct?: DirectLinks } = new ModelCopier(this.disk.mount());
  readonly link: LocalLink;
  readonly agent: ReturnType<TransferDeps['agentOf']>;
  /** Passes that hold a directory. */
  open = 0;

  constructor(clock: FakeClock) {
    const hold = async <T>(pass: Promise<T>): Promise<T> => {
      this.open++;
      return pass.finally(() => this.open--);
    };
    const handlers = transferCalls(
      {
        copier: this.copier,
        sourceDirectory: (_, name, __, signal, pass) => hold(pass(`/${name}`, signal)),
        stagedDirectory: (_, name, signal, pass) => hold(pass(`/${name}`, signal)),
      },
      clock,
    );
    const leader = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;
    this.link = new LocalLink(leader, clock);
    this.agent = this.link.client(AgentService, handlers);
  }
}

function setUp(names: readonly string[] = ['db']) {
  const clock = new FakeClock();
  const [from, to] = [new TestNode(clock), new TestNode(clock)];
  for (const name of names) {
    from.disk.place(`/${name}/file`, name.repeat(200_000));
    to.disk.place(`/${name}/stale`, 'x');
  }
  const get = (id: string): object => ({ description: { hostname: id }, status: { addr: '::2' } });
  const store = { view: { node: { get } } } as unknown as TransferDeps['store'];
  const deps: TransferDeps = { clock, store, agentOf: (id) => (id === 'w1' ? from : to).agent };
  const volumes = names.map((name) => createVolumeRef({ name }));
  const request = { work: createVolumeWork({ volumes }), from: 'w1', to: 'w2', isLast: true };
  const stop = new AbortController();
  const progress: PassProgress[] = [];
  const pass = (): ReturnType<typeof copyPass> =>
    ignoreRejection(copyPass(request, deps, stop.signal, (now) => progress.push(now)));
  const assertIdle = async (): Promise<void> => {
    await settle();
    const left = [from.open, to.open, from.link.size, to.link.size, clock.pendingCount];
    assert.deepEqual(left, [0, 0, 0, 0, 0]);
  };
  return { clock, from, to, stop, progress, pass, assertIdle };
}

function forever<T>(signal: AbortSignal): Promise<T> {
  return abortable(new Promise<T>(() => undefined), signal);
}

/** Direct links that connect if `isReachable`, and then break. */
function brittleLinks(isReachable: boolean): DirectLinks {
  const link: DirectLink = {
    input: (async function* () {})(),
    write: () => Promise.reject(brokenLink('reset')),
    end: () => undefined,
    close: () => undefined,
  };
  const offer = { port: 7946, id: 'id', key: new Uint8Array(32) };
  return {
    expect: async () => ({ offer, link: Promise.resolve(link), close: () => undefined }),
    connect: async () => (isReachable ? link : undefined),
  };
}

test('copyPass: more volumes than are copied at once → all arrive, and their bytes add up', async () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const { from, to, progress, pass, assertIdle } = setUp(names);
  assert.deepEqual(await pass(), { sentBytes: 1_000_000, changedBytes: 1_000_000, notes: [] });
  assert.deepEqual(to.disk.paths(), from.disk.paths());
  assert.deepEqual(to.disk.contentOf('/e/file'), from.disk.contentOf('/e/file'));
  assert.deepEqual(progress.at(-1), { doneBytes: 1_000_000, totalBytes: 1_000_000 });
  await assertIdle();
});

test('copyPass: a firewall between the nodes → through the leader, with advice', async () => {
  const { from, to, pass } = setUp();
  from.copier.direct = to.copier.direct = brittleLinks(false);
  assert.match((await pass()).notes.join(), /through the leader.*port 7946\/tcp of ::2$/);
  assert.deepEqual(to.disk.paths(), ['/db/file']);
});

test('copyPass: the direct connection breaks → repeated through the leader', async () => {
  const { from, to, pass, assertIdle } = setUp();
  from.copier.direct = to.copier.direct = brittleLinks(true);
  assert.equal((await pass()).changedBytes, 400_000);
  assert.deepEqual(to.disk.paths(), ['/db/file']);
  await assertIdle();
});

test('copyPass: the sender loses its link before the receiver tells why → the cause', async () => {
  const { clock, from, to, pass, assertIdle } = setUp();
  from.copier.send = () => Promise.reject(brokenLink('reset'));
  to.copier.receive = () =>
    new Promise((_, reject) =>
      clock.schedule(100, () => reject(new ShoalError('resource_exhausted', 'the disk is full'))),
    );
  const passing = pass();
  await clock.advanceAsync(100);
  const cause = { code: 'resource_exhausted', message: 'on node w2, the disk is full' };
  await assert.rejects(passing, cause);
  await assertIdle();
});

test('copyPass: the sender loses its link, and the receiver hangs → fails in time', async () => {
  const { clock, from, to, pass, assertIdle } = setUp();
  from.copier.send = () => Promise.reject(brokenLink('reset'));
  to.copier.receive = (_, __, ___, { signal }) => forever(signal);
  const passing = pass();
  await clock.advanceAsync(causeDeadlineMs);
  await assert.rejects(passing, /on node w1, the connection between the nodes broke: reset/);
  await assertIdle();
});

test('copyPass: a long pass → signs of life; an abort or a lost node ends both ends', async () => {
  for (const fault of ['abort', 'loss'] as const) {
    const { clock, from, to, stop, progress, pass, assertIdle } = setUp(['a', 'b']);
    from.copier.send = (_, __, ___, { signal }) => forever(signal);
    const passing = pass();
    await clock.advanceAsync(3 * progressPeriodMs);
    assert.equal(progress.length, 6);
    if (fault === 'abort') stop.abort(new Error('cancelled by a user'));
    else to.link.break();
    await assert.rejects(passing, fault === 'abort' ? /by a user/ : /on node w2, .*was lost/);
    await assertIdle();
  }
});
