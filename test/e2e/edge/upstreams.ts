/** A route leads to `front`, which asks `middle`, which asks `last`. None has a health check. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { long } from '../support/long.ts';
import { assertUnnoticed } from './holds.ts';
import { lab, servedEverywhere, shown } from './lab.ts';

const host = 'chain.internal';
const isStartFirst = /UpdateConfig:.*start-first.*RollbackConfig:.*start-first/s;

const run = (line: string): Promise<void> => assertUnnoticed(() => lab.mustShoal('m1', line), host);

export function upstreamTests(): void {
  before(async () => {
    await lab.mustShoal('m1', 'network create --driver overlay chain');
    const late = '--network chain --env LISTEN_AFTER_MS=1500';
    const asking = (next: string): string => `--env NEXT=${next} --label shoal.depends-on=${next}`;
    await lab.createApp('last', late);
    await lab.createApp('middle', `${late} ${asking('last')}`);
    await lab.createApp('front', `--network chain --route ${host}:8080 ${asking('middle')}`);
    await servedEverywhere(host);
  });
  after(() => lab.mustShoal('m1', 'service rm front middle last'));

  test('a stateless server is updated → start-first, and no request fails', async () => {
    await assertUnnoticed(() => shown('service inspect --pretty middle', isStartFirst), host);
    await run('service update --env-add VERSION=2 middle');
  });

  test('its rollback, and an update that exits at once → no request fails', long, async () => {
    await run('service rollback middle');
    await assert.rejects(run('service update --entrypoint false middle'), /paused/);
    await run('service rollback middle');
  });

  test('the last service is updated → stop-first, and no request fails', async () => {
    const shape = /stop-first.*Needed by:\s+front\s+Listens on:\s+8080, 9090/s;
    await shown('service inspect --pretty last', shape);
    await run('service update --force last');
  });

  test('its new task asks the site at each node → these requests pass, and no other', async () => {
    const urls = lab.hosts.map((node) => `https://${lab.address(node)}/1k`);
    await run(`service update --env-add ASKS=${urls} --env-add ASKS_HOST=${host} last`);
  });

  test('its new task starts too slowly → the command says that the hold has run out', async () => {
    await lab.mustShoal('m1', 'service update --route-wait 1s front');
    const { stderr } = await lab.shoal('m1', 'service', 'update', '--env-rm', 'ASKS', 'last');
    assert.match(stderr, /warning: requests to chain.internal stopped waiting after 1s/);
  });
}
