import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { deployServices } from './steps.ts';

function specOf(Name: string, dependsOn = '', port = 0): ServiceSpecJson {
  return {
    Name,
    Labels: dependsOn === '' ? {} : { 'shoal.depends-on': dependsOn },
    TaskTemplate: { ContainerSpec: { Image: 'app' } },
    EndpointSpec: {
      Ports:
        port === 0
          ? []
          : [{ PublishedPort: port, TargetPort: port, Protocol: 'tcp', PublishMode: 'ingress' }],
    },
  };
}

const [db, migrate] = [specOf('db', '', 5432), specOf('migrate', 'DB:healthy')];
const web = specOf('web', 'migrate:completed');

/** The daemon refuses `db` until `holder` has given up its port. */
async function send(specs: readonly ServiceSpecJson[], holder = ''): Promise<[string, number]> {
  const sent: string[] = [];
  const deploy = async (spec: ServiceSpecJson) => {
    if (spec === db && holder !== '' && !sent.includes(holder)) throw new Error('port in use');
    sent.push(spec.Name);
    return { id: spec.Name, spec };
  };
  const { services, errors } = await deployServices(specs, deploy, false);
  assert.deepEqual(
    services.map(({ id }) => id),
    sent,
  );
  return [sent.join(' '), errors.length];
}

test('deployServices: a migration is listed before its database → is sent after it', async () => {
  assert.deepEqual(await send([migrate, specOf('other'), web, db]), ['other db migrate web', 0]);
});

test('deployServices: the database needs the port of a later service → its dependents wait, too', async () => {
  const specs = [db, migrate, web, specOf('other')];
  assert.deepEqual(await send(specs, 'other'), ['other db migrate web', 0]);
});

test('deployServices: a dependent has that port, or nobody gives it up → the others are sent', async () => {
  assert.deepEqual(await send([db, migrate, web], 'web'), ['migrate web db', 0]);
  assert.deepEqual(await send([db, migrate, web], 'nobody'), ['migrate web', 1]);
});

test('deployServices: services depend on one another → each is sent once', async () => {
  assert.deepEqual(await send([specOf('a', 'b'), specOf('b', 'a')]), ['a b', 0]);
});
