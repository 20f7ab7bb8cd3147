import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createNetworkTable } from '#proto/gen/shoal';
import { RepairSchedule } from '../repair-schedule.ts';
import { checkPeriodMs, firstCheckMs } from './change-monitor.ts';
import { type Findings, type VerifiedParts, Verifier } from './verifier.ts';

const periodMs = 30_000;

async function withVerifier(
  parts: Partial<VerifiedParts>,
  story: (bench: {
    readonly verifier: Verifier;
    readonly clock: FakeClock;
    readonly checks: () => number;
    readonly reports: () => number;
  }) => Promise<void>,
): Promise<void> {
  const clock = new FakeClock();
  let checks = 0;
  let reports = 0;
  const verifier = new Verifier(
    {
      overlays: async () =>
        new Map([
          ['open', ''],
          ['secret', 'route missing'],
        ]),
      lans: async () => new Map(),
      encryption: async () => '',
      gatewayId: () => 'gw',
      warnings: () => [],
      overlayWarnings: () => [],
      measurePaths: async () => [],
      gateway: async () => {
        checks++;
        return [];
      },
      ...parts,
    },
    {
      clock,
      repairs: new RepairSchedule({ clock, random: seededRandom(1), log: nullLogger }),
      log: nullLogger,
      tables: {
        table: (id) =>
          createNetworkTable({ networkId: id, vni: 4_097, encrypted: id === 'secret' }),
        reportChanged: () => {
          reports++;
        },
      },
      checkPeriodMs: () => checkPeriodMs,
    },
  );
  verifier.start();
  await clock.advanceAsync(firstCheckMs);
  try {
    await story({ verifier, clock, checks: () => checks, reports: () => reports });
  } finally {
    await verifier.stop();
  }
  assert.equal(clock.pendingCount, 0, 'nothing is left behind');
}

test('verifier: not asked → periodic checks', () =>
  withVerifier({}, async ({ clock, checks, reports }) => {
    assert.equal(checks(), 1);
    await clock.advanceAsync(periodMs);
    assert.equal(checks(), 2);
    assert.equal(reports(), 2);
  }));

test('verifier: a path is too narrow for an overlay → a finding of that network', () =>
  withVerifier(
    { overlayWarnings: ({ networkId }) => (networkId === 'open' ? ['packets are lost'] : []) },
    async ({ verifier }) =>
      assert.equal((await verifier.request()).get('open'), 'packets are lost'),
  ));

test('verifier: wall clock set back → checks continue', () =>
  withVerifier({}, async ({ clock, checks }) => {
    const before = clock.now.bind(clock);
    clock.now = () => before() - 3_600_000;
    await clock.advanceAsync(2 * periodMs);
    assert.equal(checks(), 3);
  }));

test('verifier: request of a manager → checks everything at once', () =>
  withVerifier({}, async ({ verifier, checks }) => {
    const [first, second] = await Promise.all([verifier.request(), verifier.request()]);
    assert.equal(checks(), 2, 'requests share a check');
    assert.equal(first.get('secret'), 'route missing');
    assert.deepEqual(second, first);
  }));

test('verifier: repaired just before a request → reported once', async () => {
  let words = ['repaired: missing link'];
  const gateway = async () => words;
  await withVerifier({ gateway }, async ({ verifier, clock }) => {
    words = ['missing route'];
    assert.equal((await verifier.request()).get('gw'), 'missing route\nrepaired: missing link');
    words = [];
    assert.equal((await verifier.request()).get('gw'), '');
    words = ['repaired: extra route'];
    await clock.advanceAsync(periodMs);
    words = [];
    await clock.advanceAsync(2 * periodMs);
    assert.equal((await verifier.request()).get('gw'), '', 'too long ago');
  });
});

test('verifier: request → measures the paths first; their warnings cause no further repairs', async () => {
  let warnings: readonly string[] = [];
  const measurePaths = async (): Promise<readonly string[]> => {
    warnings = ['small MTU'];
    return [];
  };
  const overlays = async (): Promise<Findings> => new Map([['open', 'repaired: missing link']]);
  await withVerifier({ overlays, measurePaths, warnings: () => warnings }, async ({ verifier }) => {
    assert.equal((await verifier.request()).get('gw'), 'small MTU');
    assert.equal(await verifier.check(), true);
  });
  await withVerifier({}, async ({ verifier }) => assert.equal(await verifier.check(), false));
});

test('verifier: thousands of faults → report is cut', () =>
  withVerifier(
    {
      overlays: async () =>
        new Map([
          ['open', Array.from({ length: 10_000 }, (_, at) => `missing route ${at}`).join('\n')],
        ]),
    },
    async ({ verifier }) => {
      const text = verifier.findings.get('open') ?? '';
      assert.ok(text.startsWith('missing route') && text.length < 5_000, `${text.length}`);
    },
  ));

test('verifier: request during a check → checks once more', async () => {
  let release: () => void = () => undefined;
  const overlays = () =>
    new Promise<ReadonlyMap<string, string>>((resolve) => {
      release = () => resolve(new Map());
    });
  await withVerifier({ overlays }, async ({ verifier }) => {
    let isAnswered = false;
    void verifier.request().then(() => {
      isAnswered = true;
    });
    release();
    await settle();
    assert.equal(isAnswered, false, 'that check may have begun too early');
    release();
    await settle();
    assert.equal(isAnswered, true);
  });
});

test('verifier: WireGuard check fails → fault of all encrypted networks; LAN check fails → other results stay', () =>
  withVerifier(
    {
      encryption: async () => {
        throw new ShoalError('unavailable', 'wg is gone');
      },
      lans: async () => {
        throw new ShoalError('unavailable', 'ip is gone');
      },
      gateway: async () => ['', 'repaired: missing link', 'missing route'],
    },
    async ({ verifier }) => {
      assert.deepEqual(
        [...verifier.findings],
        [
          ['open', ''],
          ['secret', 'wg is gone\nroute missing'],
          ['gw', 'missing route\nrepaired: missing link'],
        ],
      );
    },
  ));
