/** A chat with one replica, SQLite and no setting for updates gets releases that crash. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustRun, run } from '../../support/command.ts';
import { waitFor } from '../../support/wait.ts';
import { request, startVisitors, type Visitors } from '../clients/curl.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

const lab = new AppsLab(1);
const folder = join(lab.directory, 'chat');
const app = join(folder, 'app');
let visitors: Visitors | undefined;

/** The stand-in's Node.js lacks `node:sqlite`, so the image gets the one that runs this test. */
async function prepareFiles(): Promise<void> {
  cpSync(join(import.meta.dirname, '..', 'testdata', 'chat'), folder, { recursive: true });
  await mustRun('npm', ['install', '--prefix', app, '--no-audit'], { timeoutMs: deadlineMs });
  cpSync(process.execPath, join(app, 'runtime', 'node'));
  const libraries = (await mustRun('ldd', [process.execPath])).match(/\/\S+libatomic\S+/g) ?? [];
  for (const path of libraries) {
    cpSync(path, join(app, 'runtime', 'libatomic.so.1'), { dereference: true });
  }
  const runtime = 'COPY runtime /opt/node\nENV PATH=/opt/node:/bin LD_LIBRARY_PATH=/opt/node\n';
  const dockerfile = join(app, 'Dockerfile');
  await mustRun('sed', ['-i', `1a ${runtime.trim().replace('\n', '\\n')}`, dockerfile]);
}

/** Returns all that the command has printed. */
async function release(version: string, expected: number, ...flags: string[]): Promise<string> {
  writeFileSync(join(app, 'VERSION'), `${version}\n`);
  const words = ['stack', 'deploy', '--build', '-c', join(folder, 'compose.yml'), ...flags, 'chat'];
  const options = { env: { REDIS_PASSWORD: 'first' }, timeoutMs: 10 * deadlineMs };
  const { code, stdout, stderr } = await run('node', lab.cliArguments(words), options);
  assert.equal(code, expected, stdout + stderr);
  return stdout + stderr;
}

async function get(path: string): Promise<string> {
  return (await lab.exec('switch', 'curl', ...request(lab, path))).stdout;
}

function awaitState(expected: string): Promise<boolean> {
  return waitFor(`the update is ${expected}`, deadlineMs, async () => {
    const state = await lab.cli('service inspect --format {{.UpdateStatus.State}} chat_web');
    return state.trim() === expected;
  });
}

describe('a chat with SQLite', () => {
  before(async () => {
    await lab.startWith('node', 'redis');
    await prepareFiles();
    await release('1', 0);
    await lab.trustRoutes();
    visitors = await startVisitors(lab, { path: '/messages', fields: '', status: 200 }, '/');
  });
  after(() => {
    visitors?.stop();
    return lab.down();
  });

  for (const flags of [[], ['--rollback-on-failure']]) {
    test(`a release crashes, with [${flags}] → exit code 1, and no request fails`, async () => {
      const failures = await visitors?.failuresIn(async () => {
        const output = await release(`2-crash${flags.length}`, 1, ...flags);
        assert.match(output, /SESSION_SECRET is not set/);
        assert.match(output, /rolled back/);
        await waitFor('the first version', deadlineMs, async () =>
          /^chat v1 /.test(await get('/')),
        );
      });
      assert.deepEqual(failures, []);
      const acknowledged = visitors?.acknowledged().length ?? 0;
      assert.ok(JSON.parse(await get('/count')).messages >= acknowledged);
    });
  }

  test('a release crashes after it has served → it pauses, and names the way back', async () => {
    visitors?.stop();
    appendFileSync(join(app, 'server.js'), 'setTimeout(() => process.exit(1), 3000);\n');
    const output = await release('3', 1);
    assert.match(output, /has been ready with the data.*"shoal service rollback chat_web"/);
    await awaitState('paused');
    await lab.cli('service rollback chat_web');
    assert.match(await get('/'), /^chat v1 /);
  });
});
