import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { alertFailures, alertLedgers, ledgerKey } from '#model/alerts/records';
import { timestampOfMs } from '#model/base/time';
import { problemRecords } from '#model/problems/open';
import { AlertLedger, Problem, ProblemSeverity } from '#proto/gen/swarm';
import { shoal } from '#services/cli/testing/shoal';
import { named, Site, serviceOf } from '../../access/testing/site.ts';

describe('alerts', () => {
  let site: Site;
  let SecretID: string;
  const secret = (url: string): object => ({ ...named('shop', 'hook'), Data: btoa(url) });
  before(async () => {
    site = await Site.start();
    await site.deploy('shop');
    ({ ID: SecretID } = await site.post('/secrets/create', secret('https://a.test/TOKEN\r\n')));
  });
  after(() => site.stop());

  async function run(line: string, code: number, pattern: RegExp): Promise<string> {
    const outcome = await shoal(line.split(' '), { socket: site.api.socketPath });
    const text = outcome.out + outcome.err;
    assert.equal(outcome.code, code, text);
    assert.match(text, pattern);
    assert.doesNotMatch(text, /TOKEN/);
    return text;
  }

  test('no receiver → advice; a useless secret → refused', async () => {
    await run('status', 0, /has no receiver of alerts/);
    await run('alert test', 1, /has no receiver/);
    await run('swarm update --alert-secret none', 1, /secret none does not exist/);
    await run('swarm update --alert-secret https://a.test/TOKEN', 1, /put the URL into a secret/);
    await run('swarm update --alert-heartbeat-secret shop_app', 1, /cannot serve for heartbeats/);
    await run('swarm update --alert-secret shop_hook --alert-format teams', 1, /json/);
    await run('swarm update --alert-secret shop_hook --alert-format slack', 0, /updated/);
    assert.doesNotMatch(await run('status', 0, /No problems/), /alerts/);
  });

  test('the secret → stays while it is used, takes only a URL, and is for admins', async () => {
    await run('secret rm shop_hook', 1, /in use as the swarm's --alert-secret/);
    const replace = '/secrets/create?replace=1';
    const { status, text } = await site.api.call('POST', replace, { body: secret('TOKEN') });
    assert.ok(status === 400 && /cannot serve for alerts/.test(text), text);
    const olga = await site.user('olga', 'operator', ['shop']);
    await olga.refused(403, /alert.secret uses it/, `POST ${replace}`, secret('https://b.test'));
    const { ID } = await site.post(replace, secret('https://a.test/TOKEN2'));
    const File = { Name: 'f', UID: '0', GID: '0', Mode: 0o400 };
    const versions = [
      { File, SecretID: ID, SecretName: 'shop_hook' },
      { File, SecretID, SecretName: 'shop_hook.v1' },
    ];
    for (const version of versions) {
      const reader = serviceOf('shop', 'reader', { Secrets: [version] });
      await olga.refused(403, /the secret shop_hook of the swarm/, 'POST /services/create', reader);
    }
  });

  test('ls, mute, unmute → the state of each problem, and a failing receiver', async () => {
    const since = timestampOfMs(site.clock.now());
    const problem = (id: string, more: Partial<Problem> = {}): Problem =>
      Problem.create({
        ...{ id, objectType: 'route', objectName: id, severity: ProblemSeverity.WARNING },
        ...{ since, cause: 'fails', ...more },
      });
    const open = [problem('a'), problem('b', { rootId: 'a' }), problem('c', { stack: 'shop' })];
    await site.api.backend.store.update((tx) => {
      for (const one of open) problemRecords.put(tx, one.id, one);
      alertLedgers.put(tx, ledgerKey, AlertLedger.create({ announced: open.slice(0, 1) }));
      alertFailures.put(tx, 'receiver', { since, reason: 'no way' });
    });
    await run('alert mute stack=shpo', 1, /stack shpo not found/);
    await run('alert mute shop', 1, /write all, node=NAME/);
    for (const span of ['0', '31d', '-1h'])
      await run(`alert mute --for=${span}`, 1, /30 days|invalid duration/);
    await run('alert mute --for 2d stack=shop', 0, /^Muted stack=shop until /);
    await run('alert mute service=shop_app', 0, /^Muted service=shop_app until /);
    await run(
      'alert ls',
      0,
      /shop_hook \(slack\), FAILING .*: no way\n.*Muted: +stack=shop .*\nsent .*\ngrouped .*\nmuted .*route c: fails/s,
    );
    await run('alert unmute stack=shop', 0, /Unmuted/);
    await run('alert unmute', 1, /no mute for all/);
    await run('alert ls --format json', 0, /"State":"waiting"/);
  });

  test('empty values → no receiver, and the secret can go', async () => {
    await run('swarm update --alert-secret= --alert-format=', 0, /updated/);
    await run('secret rm shop_hook', 0, /shop_hook/);
    await run('alert ls', 0, /Receiver: +none.*\nunsent /s);
  });
});
