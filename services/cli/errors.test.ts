import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Command } from 'commander';
import { ApiError } from '#services/shared/client/api';
import type { Context } from './context.ts';
import { run as runLine } from './run.ts';
import { shoal } from './testing/shoal.ts';

describe('errors and help', () => {
  test('unknown command → exit 1 and a hint', async () => {
    const run = await shoal(['service', 'frobnicate']);
    assert.equal(run.code, 1);
    assert.match(run.err, /unknown command 'frobnicate'\n[\s\S]*See 'shoal service --help'/);
  });
  test('compose → points to stack deploy', async () => {
    const { code, err } = await shoal(['compose', 'up', '-d']);
    assert.equal(code, 1);
    assert.match(err, /unknown command 'compose'.*shoal stack deploy/s);
  });
  test('--help and --version → exit 0', async () => {
    assert.equal((await shoal(['--version'])).out, 'shoal version 1.2.3\n');
    const help = await shoal(['service', 'create', '--help']);
    assert.deepEqual([help.code, help.err], [0, '']);
    assert.match(help.out, /--update-parallelism/);
    assert.equal((await shoal(['help', 'service', 'create'])).out, help.out);
  });
  test('an error response without JSON → its text', async () => {
    const broken = { 'GET /nodes': { status: 502, body: 'bad gateway\n' } };
    const run = await shoal(['node', 'ls'], { answers: broken });
    assert.deepEqual([run.code, run.err], [1, 'Error response from daemon: bad gateway\n']);
  });
  test('the daemon recommends docker → shoal, unless Docker is meant', async () => {
    const printed = async (message: string): Promise<string> => {
      const answers = { 'GET /nodes': { status: 503, body: { message } } };
      const { err } = await shoal(['node', 'ls'], { answers });
      return err.replace('Error response from daemon: ', '').trimEnd();
    };
    for (const advice of [
      'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect',
      'not a valid join token: `docker swarm join-token worker` on a manager prints one',
      'disconnect it there (docker network disconnect back web)',
    ]) {
      assert.equal(await printed(advice), advice.replaceAll('docker', 'shoal'));
    }
    for (const kept of [
      'remove one of them with "shoal volume rm db" or "docker volume rm db"',
      'run "docker buildx create" and "docker build --builder buildkit"',
      'service "docker" not found',
    ]) {
      assert.equal(await printed(kept), kept);
    }
  });
  test('a takeover gets advice about docker → it stays', async () => {
    const message = 'its Docker Engine is locked: see "docker info" there';
    const program = new Command('shoal');
    program.command('takeover').action(() => Promise.reject(new ApiError(400, message)));
    let err = '';
    const note = (text: string): void => {
      err += text;
    };
    await runLine(program, { note } as Context, ['takeover']);
    assert.equal(err, `Error response from daemon: ${message}\n`);
  });
  test('a filter without a value → one line of error', async () => {
    const run = await shoal(['node', 'ls', '-f', 'role'], {
      answers: { 'GET /nodes': { body: [] } },
    });
    assert.equal(run.err, 'Error: bad format of filter "role" (expected name=value)\n');
  });
});
