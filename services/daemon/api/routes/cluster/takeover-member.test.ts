import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { TakeoverRequest } from '../../backend.ts';
import { Harness } from '../../testing/harness.ts';

const member = { Key: 'private', DockerHost: 'unix:///run/docker.sock', DockerRoot: '/docker' };

describe('routes of a node in a takeover', () => {
  let harness: Harness;
  const entered: TakeoverRequest[] = [];
  before(async () => {
    harness = await Harness.start();
    harness.backend.swarm.enterTakeover = async (request) => void entered.push(request);
  });
  after(() => harness.stop());

  function start(json: string): ReturnType<Harness['call']> {
    const headers = { 'shoal-member': Buffer.from(json).toString('base64') };
    return harness.call('POST', '/shoal/v1/takeover/start', { raw: 'state', headers });
  }

  test('start: → the node of the header and the state of the body reach the daemon', async () => {
    assert.equal((await start(JSON.stringify(member))).status, 200);
    const { identity, dockerRoot, state = [] } = entered.pop() ?? assert.fail();
    assert.deepEqual([identity.keyPem, dockerRoot, String(state)], ['private', '/docker', 'state']);
  });

  test('start: a header that is not JSON → 400 that does not quote it', async () => {
    const { status, text } = await start('private');
    assert.deepEqual([status, text.includes('private')], [400, false]);
  });

  for (const [route, body, message] of [
    ['join', { ...member, DockerHost: 'tcp://192.0.2.1:2375' }, /want the Engine's socket/],
    ['join', { ...member, DockerRoot: 'docker' }, /want an absolute path/],
    ['join', { ...member, Managers: Array(33).fill('m') }, /at most 32/],
    ['port', { Port: 65_536 }, /want 1 to 65535/],
    ['port', {}, /want 1 to 65535/],
  ] as const) {
    test(`${route}: an invalid body → 400, ${message.source}`, async () => {
      const { status, text } = await harness.call('POST', `/shoal/v1/takeover/${route}`, { body });
      assert.deepEqual([status, entered], [400, []]);
      assert.match(text, message);
    });
  }
});
