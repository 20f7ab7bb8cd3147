import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Launcher, launcherScript } from './launcher.ts';

/** Answers as containerd 2.3 does, with bytes that are not text, and writes the file of 1.x. */
const realShim = `#!/bin/sh
echo "$*" >called
[ ! -e fails ] || { echo refused >&2; exit 3; }
printf "unix://%s" "\${PWD##*/}" >address
printf '\\010\\000\\n%s' "\${PWD##*/}"
`;

async function node(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "shoal launcher's "));
  t.after(() => rmSync(root, { recursive: true }));
  const [answers, state] = [join(root, 'answers'), join(root, 'state')];
  const launcher = new Launcher({ scripts: join(root, 'scripts'), answers, namespace: 'shoal' });
  await launcher.install();
  writeFileSync(join(root, 'launcher'), launcherScript(answers, state), { mode: 0o755 });
  writeFileSync(join(root, 'containerd-shim-runc-v2'), realShim, { mode: 0o755 });
  const bundle = (id: string, file = ''): string => {
    mkdirSync(join(root, id, 'rootfs'), { recursive: true });
    return join(root, id, file);
  };
  const call = async (id: string, action: string) => {
    const env = { PATH: `${root}:/usr/bin:/bin` };
    const options = { cwd: bundle(id), env, encoding: 'latin1' } as const;
    const { status, stdout, stderr } = spawnSync(
      join(root, 'launcher'),
      ['-id', id, action],
      options,
    );
    return { status, output: stdout + stderr, isReal: existsSync(bundle(id, 'called')) };
  };
  return { answers, state, launcher, bundle, call };
}

test("launcher: a later member of a group → the first one's answer, without the real shim", async (t) => {
  const { answers, launcher, bundle, call } = await node(t);
  const [first, answer] = await launcher.recording('a', () => call('a', 'start'));
  assert.deepEqual(first, { status: 0, output: '\b\0\na', isReal: true });
  assert.equal(readFileSync(bundle('a', 'called'), 'utf8'), '-id a start\n');
  rmSync(bundle('a'), { recursive: true });
  const second = await launcher.repeating('b', answer, () => call('b', 'start'));
  assert.deepEqual(second, { ...first, isReal: false });
  assert.equal(readFileSync(bundle('b', 'address'), 'utf8'), 'unix://a');
  assert.deepEqual(readdirSync(answers), []);
});

test('launcher: no group, or another action → the real shim', async (t) => {
  const { launcher, call } = await node(t);
  const [, answer] = await launcher.recording('a', () => call('a', 'start'));
  assert.equal((await call('b', 'start')).output, '\b\0\nb');
  assert.ok((await launcher.repeating('d', answer, () => call('d', '-info'))).isReal);
});

test('launcher: the real shim fails → its code and its message', async (t) => {
  const { launcher, bundle, call } = await node(t);
  writeFileSync(bundle('a', 'fails'), '');
  const [{ status, output }] = await launcher.recording('a', () => call('a', 'start'));
  assert.deepEqual([status, output], [3, 'refused\n']);
});

test('launcher: delete → the real shim, unless the state is gone and the root is unmounted', async (t) => {
  const { state, bundle, call } = await node(t);
  assert.ok((await call('state-elsewhere', 'delete')).isReal);
  mkdirSync(join(state, 'running'), { recursive: true });
  assert.ok((await call('running', 'delete')).isReal);
  mkdirSync(bundle('mounted', 'rootfs/etc'));
  assert.ok((await call('mounted', 'delete')).isReal);
  assert.deepEqual(await call('gone', 'delete'), { status: 0, output: '', isReal: false });
});
