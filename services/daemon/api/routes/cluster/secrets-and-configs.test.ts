import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { Harness, type Loose, type Reply } from '../../testing/harness.ts';

/** Not UTF-8, so a conversion to text would change it. */
const data = Buffer.from([0xff, 0x00, 0x61, 0x0d, 0x0a]).toString('base64');

function filters(wanted: unknown): string {
  return `filters=${encodeURIComponent(JSON.stringify(wanted))}`;
}

for (const kind of ['secret', 'config'] as const) {
  describe(`${kind}s`, () => {
    let harness: Harness;
    before(async () => {
      harness = await Harness.start(new FakeClock());
    });
    after(() => harness.stop());

    const make = (Name: string, more: object = {}): Promise<Reply> =>
      harness.call('POST', `/${kind}s/create`, { body: { Name, Data: data, ...more } });
    const idOf = (reply: Reply): string => {
      assert.equal(reply.status, 201, reply.text);
      return (reply.value as { ID: string }).ID;
    };

    test('create: inspected by id, name and id prefix → labels, and data only of a config', async () => {
      const id = idOf(await make('made', { Labels: { a: 'b' }, Templating: { Name: 'golang' } }));
      const found = await harness.get(`/${kind}s/${id}`);
      assert.deepEqual(found.Spec, {
        Name: 'made',
        Labels: { a: 'b' },
        ...(kind === 'config' ? { Data: data } : {}),
        Templating: { Name: 'golang' },
      });
      assert.ok(found.Version.Index > 0 && found.CreatedAt === found.UpdatedAt);
      assert.deepEqual(await harness.get(`/${kind}s/made`), found);
      assert.deepEqual(await harness.get(`/${kind}s/${id.slice(0, 12)}`), found);
    });

    test('list: brief → the same objects without data', async () => {
      idOf(await make('brief', { Labels: { a: 'b' } }));
      const path = `/${kind}s?${filters({ name: ['brief'] })}`;
      const [whole] = await harness.get(path);
      const { Data, ...Spec } = whole.Spec;
      assert.equal(Data, kind === 'config' ? data : undefined);
      assert.deepEqual(await harness.get(`${path}&brief=1`), [{ ...whole, Spec }]);
    });

    test('create: a name that is taken → 409; data that is not base64 → 400 without it', async () => {
      idOf(await make('twice', { Labels: null }));
      assert.equal((await make('twice')).status, 409);
      const wrong = await make('wrong', { Data: 'pass word' });
      assert.equal(wrong.status, 400);
      assert.match(wrong.text, /Data: want base64 text/);
      assert.doesNotMatch(wrong.text, /pass/);
    });

    test('create: no data, too much data or a bad name → 400 with Docker’s words', async () => {
      const bytesMax = kind === 'secret' ? 512_000 : 1_024_000;
      const large = Buffer.alloc(bytesMax).toString('base64');
      const size = `${kind} data must be larger than 0 and less than ${bytesMax} bytes`;
      const cases: [Promise<Reply>, string][] = [
        [make('none', { Data: undefined }), size],
        [make('large', { Data: large }), size],
        [make(''), 'name must be provided'],
        [make('end-'), 'the start and end character must be [a-zA-Z0-9]'],
      ];
      for (const [sent, message] of cases) {
        const { status, text } = await sent;
        assert.deepEqual([status, text.includes(message)], [400, true], text);
      }
    });

    test('create with replace=true: a name that is taken → the new object has it', async () => {
      const first = idOf(await make('moved'));
      const path = `/${kind}s/create?replace=true`;
      const body = { Name: 'moved', Data: 'b3RoZXI=' };
      const second = idOf(await harness.call('POST', path, { body }));
      assert.equal((await harness.get(`/${kind}s/moved`)).ID, second);
      assert.equal((await harness.get(`/${kind}s/moved.v1`)).ID, first);
      assert.equal(idOf(await harness.call('POST', path, { body })), second);
    });

    test('list: by exact name, name prefix, id and label → those objects, no secret data', async () => {
      const id = idOf(await make('listed', { Labels: { tier: 'front' } }));
      idOf(await make('listed-too'));
      const names = async (wanted: unknown): Promise<string[]> =>
        (await harness.get(`/${kind}s?${filters(wanted)}`)).map((each: Loose) => each.Spec.Name);
      assert.deepEqual((await names({ name: ['listed'] })).sort(), ['listed', 'listed-too']);
      assert.deepEqual(await names({ names: { listed: true } }), ['listed']);
      assert.deepEqual(await names({ id: [id.slice(0, 9)] }), ['listed']);
      assert.deepEqual(await names({ label: ['tier=front'] }), ['listed']);
      const wrong = await harness.call('GET', `/${kind}s?${filters({ driver: ['x'] })}`);
      assert.equal(wrong.status, 400);
      const { text } = await harness.call('GET', `/${kind}s`);
      assert.equal(text.includes(data), kind === 'config');
    });

    test('update: labels → stored; without a version, an old version or other data → refused', async () => {
      idOf(await make('changed'));
      const { Version, Spec } = await harness.get(`/${kind}s/changed`);
      const path = `/${kind}s/changed/update`;
      const body = { ...Spec, Labels: { x: 'y' } };
      const bare = await harness.call('POST', path, { body });
      assert.deepEqual([bare.status, /invalid \w+ version ''/.test(bare.text)], [400, true]);
      const reply = await harness.call('POST', `${path}?version=${Version.Index}`, { body });
      assert.deepEqual([reply.status, reply.text], [200, '']);
      const after = await harness.get(`/${kind}s/changed`);
      assert.deepEqual(after.Spec, body);
      const old = await harness.call('POST', `${path}?version=${Version.Index}`, { body });
      assert.match(old.text, /update out of sequence/);
      const other = await harness.call('POST', `${path}?version=${after.Version.Index}`, {
        body: { ...body, Data: 'b3RoZXI=' },
      });
      assert.equal(other.status, 400, other.text);
    });

    test('remove: → 204; an unknown one → 404', async () => {
      idOf(await make('gone'));
      const reply = await harness.call('DELETE', `/${kind}s/gone`);
      assert.deepEqual([reply.status, reply.text], [204, '']);
      for (const method of ['GET', 'DELETE']) {
        const missing = await harness.call(method, `/${kind}s/gone`);
        assert.deepEqual(
          [missing.status, missing.value],
          [404, { message: `${kind} gone not found` }],
        );
      }
    });

    test('service: refers to it → shown as sent; while it does → not removable', async () => {
      const id = idOf(await make('used'));
      const Kind = kind === 'secret' ? 'Secret' : 'Config';
      const references = [
        {
          File: { Name: 'target', UID: '1', GID: '2', Mode: 0o440 },
          [`${Kind}ID`]: id,
          [`${Kind}Name`]: 'used',
        },
      ];
      const body = {
        Name: 'web',
        TaskTemplate: { ContainerSpec: { Image: 'busybox', [`${Kind}s`]: references } },
      };
      const created = await harness.call('POST', '/services/create', { body });
      assert.equal(created.status, 201, created.text);
      const service = await harness.get('/services/web');
      assert.deepEqual(service.Spec.TaskTemplate.ContainerSpec[`${Kind}s`], references);
      const refused = await harness.call('DELETE', `/${kind}s/used`);
      assert.equal(refused.status, 400, refused.text);
      assert.match(refused.text, /used.*web/);
      assert.equal((await harness.call('DELETE', '/services/web')).status, 200);
      assert.equal((await harness.call('DELETE', `/${kind}s/used`)).status, 204);
    });
  });
}
