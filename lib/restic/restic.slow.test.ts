/** Runs the installed restic on repositories in a temporary directory. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import type { Clock } from '../clock.ts';
import type { ShoalError } from '../errors.ts';
import { FakeClock } from '../testing/fake-clock.ts';
import { runChild } from './child.ts';
import { damageIn } from './damage.ts';
import {
  type Bench,
  commandLineOf,
  environment,
  needsRoot,
  newBench,
  removeBenches,
  signal,
  skip,
  until,
} from './testing/bench.ts';
import { repositoryAt } from './testing/fixtures.ts';
import { quickPassword, quickRepositoryId } from './testing/quick-repository.ts';
import type { Part, Repository, Snapshot } from './types.ts';

const dayMs = 86_400_000;

describe('restic: data', { skip }, () => {
  after(removeBenches);

  test('a volume → comes back as it was, also with plain restic', { skip: needsRoot }, async () => {
    const bench = newBench();
    const { restic, repository, directory } = bench;
    bench.sh(`mkdir -p staged/left; ln -s db/_data link; cd db/_data
      echo a >a; ln a hard; ln -s /nowhere soft; mkfifo fifo; echo b >$'-odd\\n\\xff'
      truncate -s 3M holes; echo c >>holes; chown 70:71 . a; chmod 2750 .`);
    const upload = bench.upload({ operationId: 'o1', directory: join(directory, 'link') });
    const snapshot = await restic.upload(repository, upload, signal);
    assert.deepEqual([snapshot.timeMs, snapshot.sizeBytes], [1_500, 3 * 2 ** 20 + 14]);
    assert.deepEqual(await restic.upload(repository, upload, signal), snapshot);
    const staged = { snapshotId: snapshot.id, directory: join(directory, 'staged') };
    await restic.download(repository, staged, signal);
    bench.sh('restic --no-cache restore latest --tag volume=db --target plain');
    const listing = (path: string): string =>
      bench.sh(`cd ${path}; find . -printf '%p %y %U:%G %m %n %T@ %l\\n' | sort; cksum a holes`);
    assert.equal(listing('staged'), listing('db/_data'));
    assert.equal(listing('plain/_data'), listing('db/_data'));
    assert.ok(Number(bench.sh('stat -c %b staged/holes')) < 100);
    assert.equal(existsSync(`${staged.directory}.restic`), false);
    const unknown = { ...staged, snapshotId: 'f'.repeat(64) };
    await assert.rejects(restic.download(repository, unknown, signal), { code: 'not_found' });
  });

  test('a change that keeps size and mtime → is in the next backup', async () => {
    const bench = newBench();
    const write = (text: string): string => bench.sh(`cd db/_data; echo ${text} >a; touch -d @9 a`);
    write('1');
    const first = await bench.restic.upload(bench.repository, bench.upload(), signal);
    write('2');
    const { id } = await bench.restic.upload(bench.repository, bench.upload(), signal);
    assert.equal(bench.sh(`restic --no-cache dump ${id} /_data/a`), '2\n');
    assert.equal(JSON.parse(bench.sh(`restic --no-cache cat snapshot ${id}`)).parent, first.id);
  });

  test("the nodes' key → added once, with a password that is not the user's", async () => {
    const bench = newBench();
    const repository = { ...bench.repository, repositoryId: quickRepositoryId };
    const keys = (): string[] => readdirSync(join(repository.url, 'keys'));
    const present = await bench.restic.forNodes(repository, 'c1', signal);
    assert.equal(keys().length, 2);
    assert.match(Buffer.from(present.password).toString(), /^[0-9a-f]{64}$/);
    bench.sh(`rm repository/keys/${present.keyHint || 'none'}*`);
    const added = await bench.daemon().forNodes(repository, 'c1', signal);
    assert.deepEqual([added.password, keys().length], [present.password, 2]);
    assert.notEqual(added.keyHint, present.keyHint);
    await bench.restic.check(added, signal);
  });

  test('a file cannot be read → an error, and no snapshot', async () => {
    const bench = newBench();
    bench.sh(`cd db/_data; for i in {1..20}; do mkdir ${'d'.repeat(250)}; cd d*; done`);
    const upload = bench.restic.upload(bench.repository, bench.upload({ isLive: true }), signal);
    await assert.rejects(upload, /a file of volume db cannot be read: .*name too long$/);
    await assert.rejects(upload, { code: 'failed_precondition' }, 'the leader does not repeat it');
    assert.deepEqual(await bench.restic.list(bench.repository, signal), []);
  });

  test('forget and prune → only the named snapshots go', async () => {
    const { restic, repository } = newBench();
    const save = (day: number): Promise<Snapshot> => {
      const state = {
        clusterId: 'c1',
        hostname: 'm1',
        seal: async () => [Buffer.from('day '), Buffer.from(`${day}`)],
      };
      return restic.uploadState(repository, { ...state, timeMs: day * dayMs }, signal);
    };
    const [first, second] = await Promise.all([save(1), save(2)]);
    await restic.forget(repository, 'c1', [first.id], signal);
    await restic.prune(repository, 'c1', signal);
    assert.deepEqual(await restic.list(repository, signal), [second]);
    assert.equal(
      String(Buffer.concat(await restic.downloadState(repository, second.id, signal))),
      'day 2',
    );
  });

  test('a snapshot of the operation that no call has returned → is not the result', async () => {
    const bench = newBench();
    const upload = bench.upload({ operationId: 'o1' });
    const partial = await bench.daemon().upload(bench.repository, upload, signal);
    bench.sh('echo a >db/_data/a');
    const { id } = await bench.restic.upload(bench.repository, upload, signal);
    assert.notEqual(id, partial.id);
    assert.equal(bench.sh(`restic --no-cache dump ${id} /_data/a`), 'a\n');
  });
});

describe('restic: receipts', { skip }, () => {
  after(removeBenches);
  const lacking = async ({ restic, repository }: Bench): Promise<boolean[]> =>
    (await restic.list(repository, signal)).map(({ lacksReceipt }) => lacksReceipt === true);

  test('restic saves a part, and the storage then refuses the node → only that lacks a receipt', async () => {
    const bench = newBench();
    await bench.restic.upload(bench.repository, bench.upload(), signal);
    bench.sh(`mkdir bin; cat >bin/restic <<'END'
#!/bin/sh
[ "$1" != forget ] || exit 1
PATH=${environment.PATH} restic "$@" || exit
[ "$1" != backup ] || exit 3
END
      chmod +x bin/restic`);
    const node = bench.daemon({}, `${bench.directory}/bin:${environment.PATH}`);
    const next = bench.upload({ timeMs: 2_000 });
    await assert.rejects(node.upload(bench.repository, next, signal), /remove the partial backup/);
    assert.deepEqual(await lacking(bench), [false, true]);
  });

  test('a backup of 0.5.0, and one that a user has tagged → both count as whole', async () => {
    const bench = newBench();
    const { id } = await bench.restic.upload(bench.repository, bench.upload(), signal);
    bench.sh(`restic --no-cache tag --add mine ${id}; cd db
      restic --no-cache backup --host shoal --tag volume=db,volume-id=v1,cluster=c1 _data`);
    assert.deepEqual(await lacking(bench), [false, false]);
  });

  test("forget → their receipts go, and the cluster's own whose backups are gone", async () => {
    const bench = newBench();
    const { restic, repository } = bench;
    const upload = async (clusterId: string): Promise<string> =>
      (await restic.upload(repository, bench.upload({ clusterId }), signal)).id;
    const [removed, gone, kept] = [await upload('c1'), await upload('c1'), await upload('c1')];
    const foreign = await upload('c2');
    bench.sh(`restic --no-cache forget ${gone} ${foreign}`);
    await restic.forget(repository, 'c1', [removed], signal);
    const named = bench.sh('restic --no-cache snapshots --json').match(/(?<=receipt=)\w+/g);
    assert.deepEqual(named?.sort(), [kept, foreign].sort());
  });

  test('the clock goes back, and then the newest snapshots are lost → listed in order, as missing', async () => {
    const bench = newBench();
    const { restic, repository } = bench;
    const seal = async (order: number): Promise<Buffer[]> => [Buffer.from(String(order))];
    const state = { clusterId: 'c1', hostname: 'm1', timeMs: 2_000, seal };
    const made = [
      await restic.upload(repository, bench.upload({ timeMs: 9_000 }), signal),
      await restic.uploadState(repository, state, signal),
      await restic.upload(repository, bench.upload({ timeMs: 1_000 }), signal),
    ];
    assert.deepEqual(await restic.list(repository, signal), made);
    assert.equal(String(await restic.downloadState(repository, made[1]?.id ?? '', signal)), '9001');
    for (const { id } of made.slice(1)) bench.sh(`rm repository/snapshots/${id}`);
    const missing = made.slice(1).map((one) => ({ ...one, isMissing: true }));
    assert.deepEqual(await restic.list(repository, signal, true), [made[0], ...missing]);
  });

  test('the data of a receipt is lost → a new index mends it', async () => {
    const bench = newBench();
    const { restic, repository } = bench;
    await restic.upload(repository, bench.upload(), signal);
    bench.sh('rm $(ls -t repository/data/*/* | head -n 1)');
    const kind = async () =>
      (await restic.findDamage(repository, { index: 0, count: 1 }, signal))?.kind;
    assert.equal(await kind(), 'missing');
    await restic.rebuildIndex(repository, 'c1', signal);
    assert.deepEqual([await kind(), await lacking(bench)], [undefined, [false]]);
  });
});

describe('restic: damage', { skip }, () => {
  after(removeBenches);
  const [none, all] = [0, 1].map((index) => ({ index, count: 1 })) as [Part, Part];

  /** Backs up a small file, and then a large one, too. `pack` has the data of the large one. */
  async function backedUp() {
    const bench = newBench();
    const { restic, repository } = bench;
    bench.sh('echo a >db/_data/a');
    const small = await restic.upload(repository, bench.upload(), signal);
    bench.sh('head -c 300000 /dev/urandom >db/_data/large');
    const large = await restic.upload(repository, bench.upload({ timeMs: 2_000 }), signal);
    const pack = bench.sh('cd repository; find data -type f -size +200k').trim();
    const download = ({ id }: Snapshot): Promise<void> =>
      restic.download(
        repository,
        { snapshotId: id, directory: join(bench.directory, 'out') },
        signal,
      );
    const kind = async (part: Part) => (await restic.findDamage(repository, part, signal))?.kind;
    return { bench, small, large, pack, download, kind };
  }

  const found = (kind: string) => (error: ShoalError) => damageIn(error)?.kind === kind;

  test('a file is missing → check, restore and backup say so; a new index and a backup heal it', async () => {
    const { bench, small, large, pack, download, kind } = await backedUp();
    const { restic, repository } = bench;
    assert.equal(await kind(all), undefined);
    bench.sh(`rm repository/${pack}`);
    assert.equal(await kind(none), 'missing');
    await assert.rejects(download(large), found('missing'));
    const next = bench.upload({ timeMs: 3_000 });
    await assert.rejects(restic.upload(repository, next, signal), found('missing'));
    await restic.rebuildIndex(repository, 'c1', signal);
    assert.equal(await kind(none), 'lost');
    assert.deepEqual(await restic.incomplete(repository, [small.id, large.id], signal), [large.id]);
    await assert.rejects(download(large), found('lost'));
    await restic.upload(
      { ...repository, doubtedUntilMs: 3_500 },
      { ...next, timeMs: 4_000 },
      signal,
    );
    assert.equal(await kind(all), undefined);
    await download(large);
    bench.sh('cmp out/large db/_data/large');
  });

  test('any file of the newest backup is lost or cut short → it is incomplete before any repair', async () => {
    const bench = newBench();
    const { restic, repository } = bench;
    const files = (): string[] =>
      bench.sh('cd repository; find data index -type f').trim().split('\n');
    const older = await restic.upload(repository, bench.upload(), signal);
    const before = files();
    // Without a receipt, the new files are those of the backup alone.
    bench.sh(`head -c 300000 /dev/urandom >db/_data/large; cd db
      restic --no-cache backup --host shoal --tag volume=db,volume-id=v1,cluster=c1 _data`);
    const ids = (await restic.list(repository, signal)).map(({ id }) => id);
    assert.deepEqual([ids[0], await restic.incomplete(repository, ids, signal)], [older.id, []]);
    const added = files().filter((file) => !before.includes(file));
    assert.equal(added.length, 3, 'the data, the directories and the index');
    for (const file of added) {
      bench.sh(`mv repository/${file} aside`);
      assert.deepEqual(await restic.incomplete(repository, ids, signal), ids.slice(1), file);
      bench.sh(`head -c 100 aside >repository/${file}; rm -rf own/cache`);
      // restic reads nothing while a file of its index is damaged.
      const unusable = file.startsWith('index/') ? ids : ids.slice(1);
      assert.deepEqual(await restic.incomplete(repository, ids, signal), unusable, `cut ${file}`);
      bench.sh(`mv -f aside repository/${file}`);
      assert.deepEqual(await restic.incomplete(repository, ids, signal), [], `whole ${file}`);
    }
  });

  test('a snapshot is cut short after it was read → without the cache, it is not listed', async () => {
    const bench = newBench();
    const { restic, repository } = bench;
    const { id } = await restic.upload(repository, bench.upload(), signal);
    assert.equal((await restic.list(repository, signal)).length, 1);
    bench.sh(`cd repository/snapshots; chmod u+w ${id}; truncate -s 100 ${id}`);
    await restic.dropCache();
    assert.deepEqual(await restic.list(repository, signal), []);
  });

  test('a snapshot is cut short, and then put back → it is listed again', async () => {
    const bench = newBench();
    const { id } = await bench.restic.upload(bench.repository, bench.upload(), signal);
    const file = `repository/snapshots/${id}`;
    bench.sh(`mv ${file} aside; head -c 100 aside >${file}; rm -rf own/cache`);
    assert.deepEqual(await bench.restic.list(bench.repository, signal), []);
    bench.sh(`mv -f aside ${file}`);
    assert.equal((await bench.restic.list(bench.repository, signal))[0]?.id, id);
  });

  test('a file has a wrong byte → found by reading, and named; without it the rest is whole', async () => {
    const { bench, small, large, pack, download, kind } = await backedUp();
    const { restic, repository } = bench;
    bench.sh(
      `cd repository; chmod u+w ${pack}; printf rot | dd of=${pack} seek=9 conv=notrunc status=none`,
    );
    assert.equal(await kind(none), undefined);
    const damage = await restic.findDamage(repository, all, signal);
    assert.deepEqual([damage?.kind, damage?.files], ['corrupt', [pack]]);
    await assert.rejects(download(large), found('corrupt'));
    bench.sh(`rm repository/${pack}`);
    await restic.rebuildIndex(repository, 'c1', signal);
    await restic.forget(repository, 'c1', [large.id], signal);
    assert.equal(await kind(all), undefined);
    await download(small);
  });

  test('an index has a wrong byte → a new index mends it', async () => {
    const { bench, kind } = await backedUp();
    bench.sh(
      'cd repository/index; chmod u+w *; printf rot | dd of=$(ls | head -1) conv=notrunc status=none',
    );
    assert.equal(await kind(none), 'missing');
    await bench.restic.rebuildIndex(bench.repository, 'c1', signal);
    assert.equal(await kind(all), undefined);
  });
});

describe('restic: failures', { skip }, () => {
  after(removeBenches);

  test('a wrong password, no repository, another one, no restic → each is named', async () => {
    const bench = newBench();
    const { restic, repository } = bench;
    const password = Buffer.from(`\uFEFF${quickPassword}\r\n`, 'utf16le');
    const known = await restic.initialize({ ...repository, password }, signal);
    assert.deepEqual(known, { repositoryId: quickRepositoryId, isNew: false });
    const refusal = (part: Partial<Repository>, message: RegExp): Promise<void> =>
      assert.rejects(restic.initialize({ ...repository, ...part }, signal), message);
    await refusal({ password: Buffer.from('another password') }, /password does not open/);
    await refusal({ repositoryId: 'abc' }, /has the repository 5a5a5a5a, not abc/);
    const url = join(bench.directory, 'unmounted');
    await refusal({ url, repositoryId: quickRepositoryId }, /no repository .* same share/);
    assert.equal(existsSync(url), false);
    const without = bench.daemon({}, bench.directory);
    assert.equal(await without.version(), '');
    await assert.rejects(without.check(repository, signal), /apt-get install restic/);
  });

  test('a server that never answers → given up; it has got the login', async (context) => {
    const logins: string[] = [];
    const server = createServer(({ headers }) => void logins.push(headers.authorization ?? ''));
    context.after(() => server.close().closeAllConnections());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `rest:http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const repository = repositoryAt(url, 'RESTIC_REST_USERNAME=u\nRESTIC_REST_PASSWORD=p@/s');
    const check = newBench().daemon({ patienceMs: 4_000 }).check(repository, signal);
    await assert.rejects(check, { code: 'unavailable', message: /does not answer/ });
    assert.equal(logins[0], `Basic ${btoa('u:p@/s')}`);
  });

  test('an aborted upload → its lock goes; no command line has had the password', async () => {
    const bench = newBench();
    const abort = new AbortController();
    const { ended, pid } = await bench.beginLongUpload(abort.signal);
    const commandLine = commandLineOf(pid);
    abort.abort(new Error('enough'));
    await assert.rejects(ended, /enough/);
    assert.match(commandLine, /--password-file\0\/proc\//);
    assert.equal(commandLine.includes(quickPassword), false);
    assert.deepEqual([bench.locks(), commandLineOf(pid)], [[], '']);
  });

  test("a killed upload → another node prunes; a stranger's lock stays", {
    skip: needsRoot,
  }, async (context) => {
    const bench = newBench();
    const { ended, pid } = await bench.beginLongUpload(signal);
    process.kill(pid, 'SIGKILL');
    await assert.rejects(ended, /restic was killed/);
    const leader = bench.daemon();
    await assert.rejects(leader.prune(bench.repository, 'c2', signal), { code: 'aborted' });
    await leader.prune(bench.repository, 'c1', signal);
    assert.deepEqual(bench.locks(), []);
    const stranger = spawn('restic', ['--no-cache', 'backup', '--stdin'], bench.shell);
    context.after(() => stranger.kill('SIGKILL'));
    await until(() => bench.locks().length > 0);
    await assert.rejects(leader.prune(bench.repository, 'c1', signal), /is locked: .*\(by PID/);
    assert.equal(bench.locks().length, 1);
  });
});

test('child: the daemon dies → the program is interrupted', async (context) => {
  context.after(removeBenches);
  const { directory } = newBench();
  const script = `trap 'touch interrupted; exit' INT; touch started; while :; do sleep 0.1; done`;
  const options = { command: ['sh', '-c', script], environment, cwd: directory };
  const daemon = `
    import { runChild } from '${join(process.cwd(), 'lib/restic/child.ts')}';
    const clock = { monotonic: () => 0, schedule: () => ({ cancel() {} }) };
    runChild(${JSON.stringify(options)}, clock, new AbortController().signal);`;
  const args = ['--conditions=source', '--input-type=module', '--eval', daemon];
  const parent = spawn(process.execPath, args, { stdio: 'inherit' });
  await until(() => existsSync(join(directory, 'started'))).finally(() => parent.kill('SIGKILL'));
  assert.ok(await until(() => existsSync(join(directory, 'interrupted'))));
});

test('child: more output than allowed → ended', async () => {
  const clock: Clock = new FakeClock();
  const options = { command: ['yes'], environment, patienceMs: 1, outputBytesMax: 1_000 };
  const { stop, output } = await runChild(options, clock, signal);
  assert.equal(stop, 'too much output');
  assert.ok(output.length <= 1_000);
});

test("child: the daemon has an OOM score → the program has none, and a backup's priority", async (t) => {
  const score = '/proc/self/oom_score_adj';
  const own = readFileSync(score);
  t.after(() => writeFileSync(score, own));
  writeFileSync(score, '7');
  const command = ['sh', '-c', `cat ${score}; nice`];
  const options = { command, environment, patienceMs: 1, outputBytesMax: 1_000 };
  const { output } = await runChild(options, new FakeClock(), signal);
  assert.equal(output.toString(), `0\n${Math.min(getPriority() + 10, 19)}\n`);
});
