import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Answer, shoal } from '../../testing/shoal.ts';

test('exec, logs and restart: no such container → a hint only if a service has that name', async () => {
  const missing = { status: 404, body: { message: 'No such container' } };
  const web = { body: { Spec: { Name: 'web' } } };
  const cases: readonly (readonly [line: string, service: Answer, hint: string])[] = [
    ['exec web sh', web, '. web is a service: use "shoal service exec web COMMAND"'],
    ['logs web.2', web, '. web is a service: use "shoal service logs web.2"'],
    ['restart web.2', web, '. web is a service: use "shoal service restart web"'],
    ['logs web', { body: { Spec: { Name: 'other' } } }, ''],
    ['logs web', { status: 404 }, ''],
    ['logs web', { status: 503 }, ''],
  ];
  for (const [line, service, hint] of cases) {
    const words = line.split(' ');
    const [verb, name] = words;
    const answers = {
      [`${verb === 'logs' ? 'GET' : 'POST'} /containers/${name}/${verb}`]: missing,
      'GET /services/web': service,
    };
    const { code, err } = await shoal(words, { answers });
    assert.equal(code, 1);
    assert.equal(err, `Error response from daemon: No such container${hint}\n`);
  }
});
