import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { OutputTail } from '#lib/text/output-tail';
import {
  Annotations,
  ContainerSpec,
  HealthConfig,
  Secret,
  SecretReference,
  SecretSpec,
  Service,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { stackLabel } from '../access/roles.ts';
import { StackMasks, withoutSecrets } from './mask.ts';

/** The id of a secret is its content. */
const places: readonly ((value: string) => Partial<ContainerSpec>)[] = [
  (value) => ({ secrets: [SecretReference.create({ secretId: value })] }),
  (value) => ({ env: [`SMTP_PASSWORD=${value}`] }),
  (value) => ({ env: [`REDIS_ARGS=--save 60 1 --requirepass ${value}`] }),
  (value) => ({ command: ['redis-server', '--requirepass'], args: [value] }),
  (value) => ({
    healthcheck: HealthConfig.create({ test: ['CMD-SHELL', `redis-cli -a ${value}`] }),
  }),
  (value) => ({ labels: { 'shoal.ready-cmd': `PGPASSWORD=${value} psql` } }),
];

function viewOf(stack: string, containers: readonly Partial<ContainerSpec>[]) {
  const services = containers.map((fields, at) => {
    const annotations = Annotations.create({ name: `s${at}`, labels: { [stackLabel]: stack } });
    const task = TaskSpec.create({ container: ContainerSpec.create(fields) });
    return Service.create({ spec: ServiceSpec.create({ annotations, task }) });
  });
  const get = (id: string) => Secret.create({ spec: SecretSpec.create({ data: Buffer.from(id) }) });
  return { service: { all: () => services }, secret: { get } };
}

test('mask of a stack: a value in any place, printed in any pieces, cut anywhere → none of it is quoted', async () => {
  const value = fc.stringMatching(/^[A-Z][A-Z0-9=+/!]{5,40}[A-Z]$/);
  const values = fc.array(fc.tuple(value, fc.constantFrom(...places)), { minLength: 1 });
  const size = fc.integer({ min: 1, max: 200 });
  const check = fc.property(values, size, size, (all, pieceBytes, charsMax) => {
    const view = viewOf(
      'shop',
      all.map(([text, place]) => place(text)),
    );
    const output = all.map(([text]) => `é ${text} or ${encodeURIComponent(text)}\n`).join('');
    assert.equal(withoutSecrets(view, 'shop', output), 'é *** or ***\n'.repeat(all.length));
    assert.equal(withoutSecrets(view, 'blog', output), output);
    const tail = new OutputTail();
    const bytes = Buffer.from(output);
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      tail.add('stdout', bytes.subarray(at, at + pieceBytes));
      tail.add('stderr', Buffer.from('.\n'));
    }
    const quote = tail.lines(new StackMasks(view).of('shop'), charsMax).join('\n');
    assert.match(quote, /^[é*or .\n]+$/);
  });
  await fc.assert(check, { seed: 1, numRuns: 50 });
});

test('mask of a stack: a password that is the name of an image → it stays', () => {
  const view = viewOf('shop', [{ env: ['DB_PASSWORD=postgres'] }, { image: 'postgres:18' }]);
  assert.equal(withoutSecrets(view, 'shop', 'postgres is up'), 'postgres is up');
});
