import assert from 'node:assert/strict';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isBrokenLink } from '#model/volumes/transfer';
import { type Route, skipWithoutRsync as skip, withCopyBench } from './testing/copy-bench.ts';
import type { PassProgress } from './types.ts';

const mebibyte = 1024 * 1024;

/** Changes the content of a file, and keeps its size and its time. */
const forge = (path: string, text: string): string =>
  `touch -r ${path} ../time; printf ${text} 1<> ${path}; touch -r ../time ${path}`;

const everyKind = `
mkdir -p dir/empty left right; echo data > dir/file; ln dir/file hard; ln dir/file hard2
ln -s /etc/passwd soft; ln -s nowhere dangling; mkfifo fifo; mknod null c 1 3
printf x > "$(printf 'odd \\n\\377*\\\\ name')"; printf x > ./-delete; printf x > .hidden
printf aaaa > same; printf left > left/f; printf rite > right/f; touch -r left/f right/f
head -c 2000000 /dev/urandom > big; printf x > gone; printf x > becomes-directory
truncate -s 80M sparse; head -c 1000000 /dev/urandom 1<> sparse
chown -h 1234:5678 . dir/file soft; chmod 2750 .; chmod 4755 big; touch -d @1.123456789 .hidden
setfattr -n user.root -v yes .; setfattr -n user.old -v 1 same; setfattr -n trusted.t -v 1 dir
setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 big
setfacl -m u:4321:r same; setfacl -d -m g:4321:rx dir`;

const everyChange = `
${forge('same', 'bbbb')}; setfattr -x user.old same; setfacl -b same
mv left middle; mv right left; mv middle right
cp -p hard new; mv new hard; ${forge('hard', 'DATA')}; ln .hidden linked
printf changed | dd of=big bs=1 seek=1000000 conv=notrunc status=none
setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 big
fallocate --punch-hole -l 900K sparse; truncate -s 90M sparse
rm gone becomes-directory; mkdir becomes-directory; rmdir dir/empty; ln -s .. dir/empty`;

for (const route of ['local', 'remote'] as const) {
  test(`${route} passes: every kind of file, then changes that hide → equal trees`, { skip }, () =>
    withCopyBench(async (bench) => {
      await bench.sh(everyKind);
      const progress: PassProgress[] = [];
      const first = await bench.pass(route, false, { onProgress: (now) => progress.push(now) });
      const { changedBytes } = first;
      assert.ok(changedBytes > 80 * mebibyte);
      assert.deepEqual(progress.at(-1), { doneBytes: changedBytes, totalBytes: changedBytes });
      assert.ok(progress.slice(0, -1).some(({ doneBytes }) => doneBytes > 0));
      await bench.pass(route, false);
      await bench.sh(everyChange);
      const last = await bench.pass(route, true);
      await bench.assertEqual();
      assert.ok((await stat(join(bench.to, 'sparse'))).blocks * 512 < mebibyte / 2);
      if (route === 'local') return;
      assert.ok(first.sentBytes < 4 * mebibyte, 'holes are not sent as zeros');
      assert.ok(last.sentBytes < mebibyte / 2, 'only the changes of large files are sent');
    }),
  );
}

const names = fc.constantFrom('a', 'b', 'd', 'e', 'd/a', 'd/b', 'e/a', 'e/b');
/** All contents have one size and one time, so that rsync's own check sees no change. */
const change = fc.oneof(
  fc.tuple(names, fc.nat(9)).map(([name, n]) => `printf ${n} > ${name} && touch -d @7 ${name}`),
  fc.tuple(names, names).map(([from, to]) => `ln -fT ${from} ${to}`),
  fc.tuple(names, names).map(([from, to]) => `mv -T ${from} ${to}`),
  fc.tuple(names, names).map(([from, to]) => `cp -pT ${from} new && mv -T new ${to}`),
  names.map((name) => `rm -r ${name}`),
  names.map((name) => `mkdir ${name}`),
  fc.constant('mv -T d new && mv -T e d && mv -T new e'),
);
const changes = fc
  .array(change, { minLength: 4, maxLength: 10 })
  .map((all) => all.map((one) => `{ ${one}; } || true`).join('\n'));
const tree = `mkdir d e; for f in a b d/a d/b e/a e/b; do printf $((n += 1)) > $f; done
touch -d @7 a b d/a d/b e/a e/b`;

test('passes: any changes between and during them → equal trees after the last', { skip }, () =>
  fc.assert(
    fc.property(
      fc.constantFrom<Route>('local', 'remote'),
      fc.tuple(changes, changes, changes),
      (route, [before, during, after]) =>
        withCopyBench(async (bench) => {
          await bench.sh(`${tree}\n${before}`);
          await bench.pass(route, false);
          let changing: Promise<unknown> | undefined;
          // The first progress comes when the files are listed and rsync starts.
          const onProgress = (): void => {
            changing ??= bench.sh(during);
          };
          await bench.pass(route, false, { onProgress });
          await changing;
          await bench.sh(after);
          await bench.pass(route, true);
          await bench.assertEqual();
        }),
    ),
    { numRuns: 4, seed: 29, endOnFailure: true },
  ),
);

test('receive: the daemon restarted, and a power cut damaged a file → repaired', { skip }, () =>
  withCopyBench(async (bench) => {
    await bench.sh('printf good > file');
    await bench.pass('remote', false);
    await bench.pass('remote', false);
    assert.equal((await bench.pass('remote', false)).changedBytes, 0);
    await bench.sh(forge('file', 'torn'), bench.to);
    bench.receiver = bench.copier('receiver');
    await bench.pass('remote', true);
    await bench.assertEqual();
    await bench.sender.forget('op1');
    assert.deepEqual(await readdir(join(bench.root, 'sender')), ['root']);
  }),
);

test('send: aborted amid the data → both ends stop, and the next pass completes', { skip }, () =>
  withCopyBench(async (bench) => {
    await bench.sh('head -c 30000000 /dev/zero > big');
    const stop = new AbortController();
    const reason = new Error('released');
    const onProgress = ({ doneBytes }: PassProgress): void => {
      if (doneBytes > 0) stop.abort(reason);
    };
    const [sending, receiving] = await bench.ends(false, { signal: stop.signal, onProgress });
    await Promise.all([assert.rejects(sending, reason), assert.rejects(receiving, isBrokenLink)]);
    await bench.pass('remote', true);
    await bench.assertEqual();
  }),
);

test('receive: the disk is full → it says so, and the sender blames the link', { skip }, () =>
  withCopyBench(async (bench) => {
    await bench.sh('head -c 4000000 /dev/urandom > big; mount -t tmpfs -o size=1M full ../to');
    try {
      const [sending, receiving] = await bench.ends(false);
      const full = { code: 'resource_exhausted', message: /no room for the copy of volume db/ };
      await Promise.all([assert.rejects(receiving, full), assert.rejects(sending, isBrokenLink)]);
    } finally {
      await bench.sh('umount ../to');
    }
  }),
);

test('copy: a mount in the source, and a link out of the copy → neither is entered', { skip }, () =>
  withCopyBench(async (bench) => {
    await bench.sh(`mkdir dir mnt ../outside; printf new > dir/file; printf old > ../outside/file
      ln -s ${bench.root}/outside ../to/dir; mount --bind ../outside mnt`);
    try {
      await bench.pass('local', true);
    } finally {
      await bench.sh('umount mnt');
    }
    assert.equal(await readFile(join(bench.root, 'outside/file'), 'utf8'), 'old');
    await bench.assertEqual();
  }),
);
