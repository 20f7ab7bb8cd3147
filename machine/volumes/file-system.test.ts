import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  fileSystemOf,
  fstabLine,
  mountContaining,
  mountFailure,
  mountPointsIn,
  serverOf,
  withServer,
} from './file-system.ts';

const target = '/v/data/_data';

function line(options: Readonly<Record<string, string>>, address = ''): string {
  const found = fileSystemOf(options);
  assert.ok(found !== undefined);
  return fstabLine(address === '' ? found : withServer(found, address), target);
}

test('options of a volume → a line of fstab(5)', () => {
  const cases: readonly [Record<string, string>, string][] = [
    [{ type: 'tmpfs', device: 'tmpfs', o: 'size=1m,uid=5' }, `tmpfs ${target} tmpfs size=1m,uid=5`],
    [{ type: 'none', device: '/srv', o: 'bind' }, `/srv ${target} none bind`],
    [{ type: 'bind', device: '/my dir', o: 'ro,rbind' }, `/my\\040dir ${target} none ro,rbind`],
    [{ type: 'ext4', device: '/dev/sdb1' }, `/dev/sdb1 ${target} ext4 defaults`],
    [{ type: '', device: '/dev/sdb1' }, `/dev/sdb1 ${target} auto defaults`],
  ];
  for (const [options, expected] of cases) assert.equal(line(options), `${expected} 0 0\n`);
  assert.equal(fileSystemOf({}), undefined);
  assert.equal(fileSystemOf({ size: '1g' }), undefined);
});

test('any text in the options → stays within its field of the line', async () => {
  // `unit: 'binary'` is the same, but takes a second to prepare.
  const codePoint = fc.oneof(
    fc.integer({ min: 0, max: 0xd7ff }),
    fc.integer({ min: 0xe000, max: 0x10ffff }),
  );
  const unit = codePoint.map((each) => String.fromCodePoint(each));
  const text = fc.string({ unit, minLength: 1 });
  await fc.assert(
    fc.property(text, text, (device, options) => {
      const made = fstabLine({ type: 'ext4', device, options }, target);
      const fields = made.slice(0, -1).split(' ');
      assert.match(made, /^[!-~]+( [!-~]+){5}\n$/);
      const decoded = [fields[0], fields[3]].map((field = '') => {
        const bytes = field.split(/(\\[0-7]{3}|.)/).filter((part) => part !== '');
        const codes = bytes.map((part) =>
          part.length > 1 ? Number.parseInt(part.slice(1), 8) : part.charCodeAt(0),
        );
        return Buffer.from(codes).toString();
      });
      assert.deepEqual(
        decoded,
        [device, options].map((value) => Buffer.from(value).toString()),
      );
    }),
  );
});

test('server of a remote file system → from the options, else from the device', () => {
  const cases: readonly [string, string, string, string | undefined][] = [
    ['nfs', ':/export', 'addr=nas,rw', 'nas'],
    ['nfs4', 'nas:/export', 'rw', 'nas'],
    ['nfs', '[2001:db8::1]:/export', '', '2001:db8::1'],
    ['cifs', '//nas/share', 'username=a', 'nas'],
    ['cifs', '//nas/share', 'ip=192.0.2.1', '192.0.2.1'],
    ['nfs', '/export', '', undefined],
    ['tmpfs', 'nas:/x', 'addr=nas', undefined],
  ];
  for (const [type, device, options, server] of cases) {
    assert.equal(serverOf({ type, device, options }), server, `${type} ${device}`);
  }
  const nfs = { type: 'nfs', device: ':/x', o: 'addr=nas,nolock' };
  assert.equal(line(nfs, '192.0.2.1'), `:/x ${target} nfs nolock,addr=192.0.2.1 0 0\n`);
});

test('mount points: → at the directory and below it only, newest first, decoded', () => {
  const table = ['/v/data/_data', '/v/data-2/_data', '/v/data/_data/a\\040b', '/']
    .map((point, index) => `${index} 1 0:5 / ${point} rw - tmpfs tmpfs rw`)
    .join('\n');
  assert.deepEqual(mountPointsIn(table, '/v/data'), ['/v/data/_data/a b', '/v/data/_data']);
});

test('the mount that has a path → the deepest and newest, with its propagation', () => {
  const table = [
    '1 0 8:1 / / rw,relatime shared:1 - ext4 /dev/sda rw',
    '2 1 8:2 / /srv rw shared:2 - ext4 /dev/sdb rw',
    '3 2 8:3 / /srv rw,relatime master:4 - ext4 /dev/sdc rw',
    '4 1 8:4 / /my\\040disk rw - ext4 /dev/sdd rw',
    '',
  ].join('\n');
  const options = ['rw', 'relatime'];
  const root = { point: '/', type: 'ext4', options, isShared: true, isSlave: false };
  assert.deepEqual(mountContaining(table, '/'), root);
  assert.deepEqual(mountContaining(table, '/srv2/data'), root);
  const disk = { point: '/srv', type: 'ext4', options, isShared: false, isSlave: true };
  assert.deepEqual(mountContaining(table, '/srv/data'), disk);
  const plain = {
    point: '/my disk',
    type: 'ext4',
    options: ['rw'],
    isShared: false,
    isSlave: false,
  };
  assert.deepEqual(mountContaining(table, '/my disk'), plain);
  assert.equal(mountContaining('', '/srv'), undefined);
});

test('a failed mount → Docker’s words and the reason, without the options', () => {
  const nfs = { type: 'nfs', device: ':/x', options: 'addr=nas,password=secret' };
  const start = `error while mounting volume '${target}': failed to mount local volume: mount`;
  const cases = [
    [`mount: ${target}: special device /x does not exist.\n`, 'no such file or directory'],
    [
      `mount: ${target}: unknown filesystem type 'nfs'.\n       dmesg(1) may …\n`,
      'no such device: the kernel of this node has no file system "nfs"',
    ],
    ['mount was killed by signal 9\n', 'no answer in time: is the server reachable?'],
    [`mount: ${target}: permission denied.\n  dmesg(1)`, 'permission denied.'],
  ] as const;
  for (const [stderr, reason] of cases) {
    assert.equal(mountFailure(nfs, target, stderr), `${start} :/x:${target}: ${reason}`);
  }
});

test('a failed mount: a password in the device or the options → not in the error', () => {
  const share = { type: 'cifs', device: '//ann:hunter2@nas/x', options: 'password=hunter2' };
  const stderr = `mount: ${target}: cannot mount ${share.device} read-only.`;
  assert.doesNotMatch(mountFailure(share, target, stderr), /hunter2/);
});
