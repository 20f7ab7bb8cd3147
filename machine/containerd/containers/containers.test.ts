import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { createContainer } from '#proto/gen/containerd/containers';
import { createProcess, Status } from '#proto/gen/containerd/task-types';
import { readInside, resolveInside } from '../../images/inside.ts';
import { shortenLowerdirs } from '../../images/view.ts';
import { plainExecContext, plainExecRequest, renderExecProcess } from '../../oci/exec-process.ts';
import { renderSpec, specJson } from '../../oci/spec.ts';
import { plainHost, plainImage, plainRequest } from '../../oci/testing/inputs.ts';
import { emptyUserDatabase } from '../../oci/user.ts';
import { requestOf, withCode } from '../../runtime/testing/runtime-suite.ts';
import { mountOf, parseCgroupMounts, parseOomKills } from './cgroup.ts';
import { containerInfo } from './info.ts';
import { exitLabel, parseRecord, renderExtension, startedLabel } from './record.ts';

describe('container record', () => {
  const request = requestOf('c', 'web', ['x']);
  const stored = { request, commandLine: ['x'], stopSignal: 'SIGINT', cgroupsPath: '/shoal/c' };
  const exit = { code: 3, exitedAt: '2026-01-01T00:00:00.000Z', oomKilled: true };
  const container = (labels: Record<string, string>) =>
    createContainer({ id: 'c', labels, extensions: renderExtension(stored) });

  it('new → created', () => {
    const record = parseRecord(container({}));
    assert.ok(record !== undefined);
    assert.deepEqual(record.request, request);
    assert.equal(record.stopSignal, 'SIGINT');
    assert.equal(containerInfo(record, undefined).state, 'created');
  });
  it('start failed and its mark cleared → created', () => {
    const record = parseRecord(container({ [startedLabel]: '' }));
    assert.equal(record?.startedAt, undefined);
  });
  it('exit recorded → exited with the status, regardless of the task', () => {
    const labels = { [startedLabel]: exit.exitedAt, [exitLabel]: JSON.stringify(exit) };
    const record = parseRecord(container(labels));
    assert.ok(record !== undefined);
    const task = createProcess({ pid: 9, status: Status.RUNNING });
    const info = containerInfo(record, task);
    assert.deepEqual([info.state, info.pid, info.exit], ['exited', 0, exit]);
  });
  it('task running, paused or missing → running, paused or exited', () => {
    const record = parseRecord(container({ [startedLabel]: exit.exitedAt }));
    assert.ok(record !== undefined);
    const info = (status: Status) => containerInfo(record, createProcess({ pid: 9, status }));
    assert.deepEqual([info(Status.RUNNING).state, info(Status.RUNNING).pid], ['running', 9]);
    assert.equal(info(Status.PAUSED).state, 'paused');
    assert.equal(info(Status.CREATED).state, 'created');
    assert.equal(containerInfo(record, undefined).state, 'exited');
  });
  it('created by another client → undefined; damaged → data_loss', () => {
    assert.equal(parseRecord(createContainer({ id: 'x' })), undefined);
    const damaged = { ...container({}), labels: { [exitLabel]: '{' } };
    assert.throws(() => parseRecord(damaged), withCode('data_loss'));
  });
});

it('exec process: plain request → user, environment and limits of the container', () => {
  const spec = renderSpec({
    request: plainRequest({ user: '5', env: ['A=b'], tty: true }),
    image: plainImage,
    users: emptyUserDatabase,
    info: plainHost,
    cgroupParent: '/shoal',
  });
  const request = { ...plainExecRequest, command: ['check'] };
  const process = JSON.parse(
    renderExecProcess(JSON.parse(specJson(spec)), request, plainExecContext),
  );
  assert.deepEqual(process.args, ['check']);
  assert.equal(process.user.uid, 5);
  assert.equal(process.terminal, false);
  assert.deepEqual(process.rlimits, JSON.parse(specJson(spec)).process.rlimits);
});

describe('cgroup mounts', () => {
  const line = (path: string, type: string, options: string) =>
    `30 25 0:26 / ${path} rw,nosuid shared:9 - ${type} ${type} ${options}`;
  it('v2 at /sys/fs/cgroup → v2, even with single v1 hierarchies elsewhere', () => {
    const v2 = line('/sys/fs/cgroup', 'cgroup2', 'rw');
    const expected = { version: 2, all: ['/sys/fs/cgroup'], controllers: new Map() };
    assert.deepEqual(parseCgroupMounts(v2), expected);
    assert.equal(mountOf(parseCgroupMounts(v2), 'memory'), '/sys/fs/cgroup');
    const beside = line('/run/vpn/net_cls', 'cgroup', 'rw,net_cls');
    assert.deepEqual(parseCgroupMounts([beside, v2].join('\n')), expected);
    const below = line('/sys/fs/cgroup', 'tmpfs', 'rw');
    assert.deepEqual(parseCgroupMounts([below, v2].join('\n')), expected);
  });
  it('v1 with an additional unified hierarchy → v1', () => {
    const text = [
      line('/sys/fs/cgroup/memory', 'cgroup', 'rw,memory'),
      line('/sys/fs/cgroup/cpu', 'cgroup', 'rw,cpu,cpuacct'),
      line('/sys/fs/cgroup/unified', 'cgroup2', 'rw'),
      line('/proc', 'proc', 'rw'),
    ].join('\n');
    const mounts = parseCgroupMounts(text);
    assert.equal(mounts.version, 1);
    assert.equal(mountOf(mounts, 'memory'), '/sys/fs/cgroup/memory');
    assert.equal(mountOf(mounts, 'cpuacct'), '/sys/fs/cgroup/cpu');
    assert.equal(mounts.all.length, 3);
    assert.equal(mountOf(mounts, 'pids'), undefined);
  });
  it('OOM kills: v1 and v2 format → counted', () => {
    assert.equal(parseOomKills('oom_kill_disable 0\nunder_oom 0\noom_kill 2\n'), 2);
    assert.equal(parseOomKills('low 0\noom 3\noom_kill 1\noom_group_kill 0\n'), 1);
    assert.equal(parseOomKills(''), 0);
  });
});

describe('files of an image', () => {
  const inImage = async (test: (root: string) => Promise<void>): Promise<void> => {
    const folder = await mkdtemp(join(tmpdir(), 'shoal-image-'));
    try {
      await writeFile(join(folder, 'secret'), 'of the node');
      const root = join(folder, 'root');
      await mkdir(join(root, 'etc'), { recursive: true });
      await mkdir(join(root, 'usr/etc'), { recursive: true });
      await writeFile(join(root, 'usr/etc/group'), 'inside');
      await test(root);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  };

  const links: [string, string, string][] = [
    ['absolute link → from the image’s root', '/usr/etc/group', 'inside'],
    ['relative link', '../usr/etc/group', 'inside'],
    ['more .. than directories → stays inside', '../../../../../usr/etc/group', 'inside'],
    ['link to a file of the node → not found', '../../secret', ''],
    ['link to itself → not found', '/etc/group', ''],
  ];
  for (const [title, target, expected] of links) {
    it(title, () =>
      inImage(async (root) => {
        await symlink(target, join(root, 'etc/group'));
        assert.equal(await readInside(root, '/etc/group'), expected);
      }),
    );
  }

  it('missing file, or a directory in its place → empty', () =>
    inImage(async (root) => {
      assert.equal(await readInside(root, '/etc/passwd'), '');
      await mkdir(join(root, 'etc/passwd'));
      assert.equal(await readInside(root, '/etc/passwd'), '');
    }));

  it('link to a name that is not UTF-8 → not taken for the name that it decodes to', () =>
    inImage(async (root) => {
      await mkdir(Buffer.concat([Buffer.from(`${root}/`), Buffer.of(0xff)]));
      await symlink(Buffer.of(0xff), join(root, 'data'));
      await symlink('/', join(root, '\ufffd'));
      assert.equal(await resolveInside(root, '/data'), undefined);
    }));

  it('linked directory → followed inside the image', () =>
    inImage(async (root) => {
      await symlink('/usr/etc', join(root, 'conf'));
      const expected = join(root, 'usr/etc/group');
      assert.equal(await resolveInside(root, '/conf/group'), expected);
    }));
});

it('many layers: lowerdir → relative to a common directory', () => {
  const options = ['index=off', 'lowerdir=/r/snapshots/2/fs:/r/snapshots/1/fs'];
  assert.deepEqual(shortenLowerdirs(options), {
    folder: '/r/snapshots',
    options: ['index=off', 'lowerdir=2/fs:1/fs'],
  });
});
