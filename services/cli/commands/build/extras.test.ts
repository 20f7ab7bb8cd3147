import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

const id = `sha256:${'ab'.repeat(32)}`;
const agent = createServer((socket) => socket.pipe(socket));
let harness: Harness;
let directory = '';

before(async () => {
  harness = await Harness.start(new FakeClock(), 'worker');
  directory = await mkdtemp(join(tmpdir(), 'shoal-extras-'));
  await mkdir(join(directory, 'lib'));
  const files = {
    Dockerfile: 'FROM a',
    'lib/kept': '',
    'lib/private': '',
    'lib/.dockerignore': 'p*',
  };
  for (const [name, data] of Object.entries(files)) await writeFile(join(directory, name), data);
  await once(agent.listen(join(directory, 'agent')), 'listening');
});
after(async () => {
  agent.close();
  await harness.stop();
  await rm(directory, { recursive: true });
});

describe('shoal build with named contexts and ssh', () => {
  test('the build asks for a directory and an agent → it gets both', async () => {
    harness.backend.builds.build = async (request, _report, signal) => {
      const { context, namedContexts, client, uncachedStages } = request;
      const lib = namedContexts.get('lib');
      assert.ok(context.kind === 'archive' && lib?.kind === 'archive');
      await text(context.archive);
      assert.deepEqual((await text(lib.archive)).match(/kept|private/g), ['kept']);
      assert.deepEqual(namedContexts.get('base'), { kind: 'image', reference: 'b:1' });
      assert.deepEqual(
        [await client.agent('other', signal), uncachedStages],
        [undefined, ['a', 'b']],
      );
      const stream = await must(await client.agent('default', signal), 'it is forwarded')();
      stream.write('keys?');
      assert.equal(String((await once(stream, 'data'))[0]), 'keys?');
      stream.destroy();
      return id;
    };
    const flags = [
      ...['--build-context', `lib=${directory}/lib`, '--build-context', 'base=docker-image://b:1'],
      ...['--ssh', 'default', '--no-cache-filter', 'a,b'],
    ];
    const options = {
      socket: harness.socketPath,
      env: { SSH_AUTH_SOCK: join(directory, 'agent') },
    };
    const { out, err } = await shoal(
      ['build', '-q', ...flags, join(directory, 'lib'), '-f', join(directory, 'Dockerfile')],
      options,
    );
    assert.deepEqual([out, err], [`${id}\n`, '']);
  });

  test('a ticket that no build has given out → 404', async () => {
    assert.equal((await harness.call('POST', '/shoal/v1/build/contexts/a')).status, 404);
  });

  test('bad flags, or a Docker Engine → an error that says what to do', async () => {
    const answers = {
      'POST /shoal/v1/build': { status: 404, body: { message: 'page not found' } },
    };
    const cases = [
      ['--build-context=lib', /want NAME=DIRECTORY/],
      [`--build-context=lib=${directory}/none`, /none is not a directory/],
      ['--ssh=default', /SSH_AUTH_SOCK is not set/],
      [`--ssh=key=${directory}/Dockerfile`, /with ssh-add/],
      ['--no-cache-filter=a', /is not Shoal/],
    ] as const;
    for (const [flag, message] of cases) {
      assert.match((await shoal(['build', flag, directory], { answers })).err, message);
    }
  });
});
