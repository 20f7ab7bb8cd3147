import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import type { RunCommand } from '../command.ts';
import { NetworkExecutor } from '../executor.ts';
import { describeVerification, Reconciler } from './reconciler.ts';
import { ModelKernel } from './testing/model-kernel.ts';

const hosts = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];

/** A namespace that needs one link, and a route and a backend for each of `hosts`. */
class Bench {
  hosts: readonly string[] = [];
  /** Why `ip` cannot show the namespace. */
  complaint = '';
  /** The number of writes that will fail after their first line. */
  failures = 0;
  reads = 0;
  readonly lines: string[] = [];
  readonly forgotten: string[] = [];
  readonly newLinks: string[] = [];
  readonly kernel = new ModelKernel();

  readonly #run: RunCommand = async (program, args, input) => {
    const done = { code: 0, stdout: '', stderr: '' };
    if (program !== 'ip') {
      this.forgotten.push(...hosts.filter((host) => args.includes(host)));
      return done;
    }
    if (args.includes('-json')) {
      this.reads++;
      if (this.complaint !== '') return { ...done, code: 1, stderr: this.complaint };
      return { ...done, stdout: this.#show() };
    }
    try {
      for (const line of input.trim().split('\n')) this.#take(line);
      return done;
    } catch (error) {
      return { ...done, code: 1, stderr: String(error) };
    }
  };

  readonly reconciler = new Reconciler(
    {
      name: 'net',
      netnsDirectory: '/ns',
      ownership: { ownsDevice: () => true, ownsLoopback: true, rules: 'none' },
      desired: () => [
        {
          namespace: 'net',
          creation: {},
          ownsAll: true,
          links: new Map([['br', { isUp: true, mtu: 1_500, isBridge: true }]]),
          routes: new Map(this.hosts.map((host) => [host, 'dev br'])),
          backends: new Set(this.hosts),
        },
      ],
      written: ({ newLinks }) => void this.newLinks.push(...newLinks),
    },
    {
      run: this.#run,
      executor: new NetworkExecutor({ netnsDirectory: '/ns' }, { run: this.#run }),
    },
  );

  get routes(): string[] {
    return [...this.kernel.state.routes.keys()].sort();
  }

  ip(line: string): void {
    this.kernel.run([{ kind: 'ip', namespace: 'net', lines: [line] }]);
  }

  #take(line: string): void {
    this.lines.push(line);
    if (line.startsWith('netns add')) this.complaint = '';
    if (!line.startsWith('netns')) this.ip(line);
    if (this.failures-- > 0) throw new Error('killed');
  }

  #show(): string {
    const links = [...this.kernel.state.links].map(([ifname, { mtu, isUp }]) => ({
      ifname,
      mtu,
      flags: isUp ? ['UP'] : [],
    }));
    const routes = this.routes.map((dst) => ({ dst, dev: 'br' }));
    return [links, [], routes].map((list) => JSON.stringify(list)).join('\n');
  }
}

test('reconciler: namespace cannot be read → unavailable, and the namespace stays', async () => {
  for (const complaint of ['ip was ended by SIGKILL\n', 'mount of /sys failed: Out of memory\n']) {
    const bench = Object.assign(new Bench(), { complaint });
    await assert.rejects(bench.reconciler.change(), (error) => isShoalError(error, 'unavailable'));
    assert.deepEqual(bench.lines, []);
  }
});

test('reconciler: namespace missing, or its name refers to nothing → created', async () => {
  for (const complaint of [
    'Cannot open network namespace "net": No such file or directory\n',
    'setting the network namespace "net" failed: Invalid argument\n',
  ]) {
    const bench = Object.assign(new Bench(), { complaint });
    await bench.reconciler.change();
    assert.deepEqual(bench.lines.slice(0, 2), ['netns delete net', 'netns add net']);
  }
});

test('reconciler: changes in quick succession → one write of the difference, without reading', async () => {
  const bench = new Bench();
  bench.hosts = ['10.0.0.1', '10.0.0.2'];
  await bench.reconciler.change();
  bench.lines.length = 0;
  bench.reads = 0;
  const changes = hosts.map((host) => {
    bench.hosts = ['10.0.0.2', host];
    return bench.reconciler.change();
  });
  await Promise.all(changes);
  assert.deepEqual(bench.lines, ['route replace 10.0.0.3 dev br', 'route delete 10.0.0.1 dev br']);
  assert.equal(bench.reads, 0);
  assert.deepEqual([...new Set(bench.forgotten)], ['10.0.0.1']);
});

test('reconciler: a write fails after it has made a link → the next one reports the link', async () => {
  const bench = Object.assign(new Bench(), { failures: 1 });
  await assert.rejects(bench.reconciler.change(), /killed/);
  assert.ok(bench.reconciler.isDirty);
  await bench.reconciler.change();
  await bench.reconciler.change();
  assert.deepEqual(bench.newLinks, ['br']);
});

test('reconciler: any changes, failures and damage → a verification reports only damage, and repairs', async () => {
  const step = fc.record({
    wanted: fc.subarray(hosts),
    failures: fc.nat(2),
    damage: fc.constantFrom('', '', 'link delete br', 'route replace 10.9.9.9 dev br'),
  });
  const property = fc.asyncProperty(fc.array(step, { minLength: 4 }), async (steps) => {
    const bench = new Bench();
    const verify = async (): Promise<string> =>
      describeVerification(await bench.reconciler.verify());
    for (const { wanted, failures, damage } of steps) {
      Object.assign(bench, { hosts: wanted, failures });
      await bench.reconciler.change().catch(() => {});
      bench.failures = 0;
      assert.equal(await verify(), '');
      if (damage !== '') bench.ip(damage);
      const [found] = await Promise.all([verify(), bench.reconciler.change()]);
      assert.equal(found !== '', damage !== '', found);
      assert.deepEqual(bench.routes, wanted);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});
