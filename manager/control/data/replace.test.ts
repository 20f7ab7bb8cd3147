import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { versionName } from '#model/secrets/data-version';
import { settings } from '#model/settings/table';
import {
  Annotations,
  type Config,
  ConfigReference,
  ConfigSpec,
  ContainerSpec,
  CreateConfigRequest,
  CreateServiceRequest,
  FileTarget,
  TaskSpec,
  UpdateConfigRequest,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import {
  context,
  createFixture,
  errorWith,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';

function specOf(name: string, data: string, labels = {}): ConfigSpec {
  const annotations = Annotations.create({ name, labels });
  return ConfigSpec.create({ annotations, data: Buffer.from(data) });
}

async function put(
  { control }: Fixture,
  spec: ConfigSpec,
  replace = true,
): Promise<Config | undefined> {
  return (await control.createConfig(CreateConfigRequest.create({ spec, replace }), context))
    .config;
}

/** The data of all configs, by name. */
function contents({ store }: Fixture): Record<string, string> {
  const entries = store.view.config.all().map(({ spec }) => {
    return [
      spec?.annotations?.name ?? '',
      Buffer.from(spec?.data ?? [])
        .toString()
        .slice(0, 9),
    ];
  });
  return Object.fromEntries(entries.sort());
}

describe('control: create with replace', () => {
  it('other data → the new object takes the name; the old one keeps id and labels', async () => {
    const fixture = createFixture();
    const first = await put(fixture, specOf('c', 'one', { a: 'b' }));
    const second = await put(fixture, specOf('c', 'two'));
    assert.notEqual(second?.id, first?.id);
    assert.deepEqual(contents(fixture), { c: 'two', 'c.v1': 'one' });
    const old = fixture.store.view.config.get(first?.id ?? '')?.spec?.annotations;
    assert.equal(old?.name, 'c.v1');
    assert.deepEqual(old?.labels, { a: 'b', [settings.versionOf.name]: 'c' });
  });

  it('the same data → the same object, written only if its labels differ', async () => {
    const fixture = createFixture();
    const first = await put(fixture, specOf('c', 'one'));
    assert.equal(await put(fixture, specOf('c', 'one')), first);
    const labelled = await put(fixture, specOf('c', 'one', { a: 'b' }));
    assert.deepEqual([labelled?.id, labelled?.spec?.annotations?.labels], [first?.id, { a: 'b' }]);
    assert.deepEqual(contents(fixture), { c: 'one' });
  });

  it('a user’s own object has the name of the version → the next number', async () => {
    const fixture = createFixture();
    await put(fixture, specOf('C.V1', 'own'));
    for (const data of ['one', 'two', 'three']) await put(fixture, specOf('c', data));
    assert.deepEqual(contents(fixture), {
      'C.V1': 'own',
      c: 'three',
      'c.v2': 'one',
      'c.v3': 'two',
    });
  });

  it('names of 64 characters → versions are shortened and stay apart', async () => {
    const fixture = createFixture();
    const names = ['x', 'y'].map((end) => 'a'.repeat(63) + end);
    for (const name of names) await put(fixture, specOf(name, 'one'));
    for (const name of names) await put(fixture, specOf(name, 'two'));
    const base = 'a'.repeat(61);
    assert.equal(versionName(names[0] ?? '', 1), `${base}.v1`);
    const versions = { [`${base}.v1`]: 'one', [`${base}.v2`]: 'one' };
    assert.deepEqual(contents(fixture), {
      ...Object.fromEntries(names.map((n) => [n, 'two'])),
      ...versions,
    });
  });

  it('both are too large for one log entry → replaced in two transactions', async () => {
    const fixture = createFixture();
    await put(fixture, specOf('c', 'old'.padEnd(1_000_000)));
    await put(fixture, specOf('c', 'new'.padEnd(1_000_000)));
    assert.deepEqual(contents(fixture), { c: 'new      ', 'c.v1': 'old      ' });
  });

  it('the leader fails between these transactions → repeating the request finishes', async () => {
    const fixture = createFixture();
    const { store } = fixture;
    const first = await put(fixture, specOf('c', 'old'.padEnd(1_000_000)));
    const update = store.update.bind(store);
    let calls = 0;
    store.update = async (body) => {
      if (++calls === 2) throw new ShoalError('unavailable', 'not the leader');
      return update(body);
    };
    const next = specOf('c', 'new'.padEnd(1_000_000));
    await assert.rejects(put(fixture, next), errorWith('unavailable', 'not the leader'));
    assert.deepEqual(contents(fixture), { 'c.v1': 'old      ' });
    const second = await put(fixture, next);
    assert.equal((await put(fixture, next))?.id, second?.id);
    assert.deepEqual(contents(fixture), { c: 'new      ', 'c.v1': 'old      ' });
    assert.ok(store.view.config.get(first?.id ?? ''));
  });

  it('a replaced version, another spelling, or no permission → refused', async () => {
    const fixture = createFixture();
    await put(fixture, specOf('c', 'one'));
    await put(fixture, specOf('c', 'two'));
    const taken = errorWith('already_exists', 'already exists');
    await assert.rejects(put(fixture, specOf('c', 'two'), false), taken);
    await assert.rejects(put(fixture, specOf('C', 'three')), taken);
    const reason = 'config c.v1 is a replaced version of c: update c';
    await assert.rejects(put(fixture, specOf('c.v1', 'x')), errorWith('invalid_argument', reason));
  });

  it('the label of versions → clients can neither set nor remove it', async () => {
    const fixture = createFixture();
    const refused = errorWith('invalid_argument', 'cannot be set, changed or removed');
    await assert.rejects(
      put(fixture, specOf('d', 'x', { [settings.versionOf.name]: 'c' }), false),
      refused,
    );
    await put(fixture, specOf('c', 'one'));
    await put(fixture, specOf('c', 'two'));
    const old = fixture.store.view.config.where('name', 'c.v1')[0];
    const update = (labels: Readonly<Record<string, string>>) => {
      const spec = specOf('c.v1', '', labels);
      const request = { configId: old?.id ?? '', configVersion: old?.meta?.version, spec };
      return fixture.control.updateConfig(UpdateConfigRequest.create(request), context);
    };
    await assert.rejects(update({}), refused);
    await update({ [settings.versionOf.name]: 'c', a: 'b' });
  });

  it('any updates → each name has its last data, and no earlier data is lost', async () => {
    const step = fc.tuple(fc.constantFrom('c', 'c.v1', 'd'), fc.constantFrom('1', '2', '3'));
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
        const fixture = createFixture();
        const last = new Map<string, string>();
        const ids = new Map<string, string>();
        for (const [name, data] of steps) {
          const config = await put(fixture, specOf(name, data)).catch(() => undefined);
          if (config === undefined) continue;
          last.set(name, data);
          ids.set(config.id, data);
        }
        const found = contents(fixture);
        for (const [name, data] of last) assert.equal(found[name], data);
        for (const [id, data] of ids) {
          const stored = fixture.store.view.config.get(id)?.spec?.data ?? [];
          assert.equal(Buffer.from(stored).toString(), data);
        }
        assert.equal(Object.keys(found).length, ids.size);
      }),
      { numRuns: runs(50), seed: 1 },
    );
  });
});

describe('control: services with a replaced config', () => {
  it('the old id under the old name → accepted by update and rollback', async () => {
    const fixture = createFixture();
    const { control } = fixture;
    const serviceWith = (configId: string, configName: string, env: readonly string[] = []) => {
      const file = FileTarget.create({ name: 'c', uid: '0', gid: '0', mode: 0o444 });
      const configs = [ConfigReference.create({ configId, configName, file })];
      const container = ContainerSpec.create({ image: 'nginx', configs, env });
      return serviceSpec('web', { task: TaskSpec.create({ container }) });
    };
    const first = (await put(fixture, specOf('c', 'one')))?.id ?? '';
    const spec = serviceWith(first, 'c');
    let { service } = await control.createService(CreateServiceRequest.create({ spec }), context);
    const second = (await put(fixture, specOf('c', 'two')))?.id ?? '';
    const update = async (init: Partial<UpdateServiceRequest>) => {
      const read = { serviceId: service?.id ?? '', serviceVersion: service?.meta?.version };
      const request = UpdateServiceRequest.create({ ...read, ...init });
      ({ service } = await control.updateService(request, context));
      return service?.spec?.task?.container?.configs[0];
    };
    await update({ spec: serviceWith(first, 'c', ['A=1']) });
    await update({ spec: serviceWith(first, 'c.v1') });
    await update({ spec: serviceWith(first, 'c') });
    await update({ spec: serviceWith(second, 'c') });
    const rolledBack = await update({ rollback: UpdateServiceRequestRollback.PREVIOUS });
    assert.deepEqual([rolledBack?.configId, rolledBack?.configName], [first, 'c']);
    const wrong = update({ spec: serviceWith(second, 'c.v1') });
    await assert.rejects(wrong, errorWith('invalid_argument', 'config not found: c.v1'));
  });
});
