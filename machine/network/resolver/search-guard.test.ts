import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { Resolver as Client } from 'node:dns/promises';
import { once } from 'node:events';
import { describe, type TestContext, test } from 'node:test';
import { decode, encode } from 'dns-packet';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { composeNamesOf } from '#model/network/compose-names';
import { TableService } from '#proto/gen/shoal';
import { Annotations } from '#proto/gen/swarm';
import { searchMs } from './limits.ts';
import { ListeningResolver } from './testing/listening-resolver.ts';
import { makeClient, makeTable, makeTables } from './testing/tables.ts';
import type { DnsClient } from './types.ts';

const address = '127.0.0.1';
const wildcard = '192.0.2.7';

/** The upstream has a wildcard record below each name that ends with `.test`. */
async function start(t: TestContext, overrides: Partial<DnsClient> = {}) {
  const upstream = createSocket('udp4');
  await once(upstream.bind(0, address), 'listening');
  upstream.on('message', (bytes, from) => {
    const query = decode(bytes);
    const name = query.questions?.[0]?.name ?? '';
    const answers = name.endsWith('.test') ? [{ name, type: 'A' as const, data: wildcard }] : [];
    upstream.send(encode({ ...query, type: 'response', answers }), from.port, address);
  });
  const hostnames = ['store-{{.Task.Slot}}', 'mail.example.test'];
  const compose = composeNamesOf(Annotations.create({ name: 'store' }), hostnames);
  const store = TableService.create({ serviceId: 'store-id', name: 'store', compose });
  const client = makeClient({ upstreams: [address], ...overrides });
  const clock = new FakeClock();
  const resolver = new ListeningResolver(
    { address, port: 0, upstreamPort: upstream.address().port },
    {
      clock,
      random: seededRandom(1),
      log: nullLogger,
      lookupContainer: () => client,
      nodeSearch: () => ['Corp.test.'],
      tables: makeTables(makeTable({ services: [...makeTable().services, store] })),
    },
  );
  await resolver.start();
  t.after(async () => {
    upstream.close();
    await resolver.stop();
  });
  const ask = (name: string, source = address): Promise<string[]> => {
    const asking = new Client();
    asking.setServers([`${address}:${resolver.port}`]);
    asking.setLocalAddress(source);
    return asking.resolve4(name).catch(() => []);
  };
  /** Looks a name up as the C library does with `ndots:0`. */
  const search = async (name: string, domain = 'corp.test'): Promise<string[]> => {
    const found = await ask(name);
    return found.length > 0 ? found : ask(`${name}.${domain}`);
  };
  return { ask, search, clock };
}

describe('a search domain with a wildcard record', { timeout: 60_000 }, () => {
  test('names of a service without a task → no address, also when asked again', async (t) => {
    const { search, clock } = await start(t);
    const names = ['gone', 'Tasks.gone', 'gone.1', 'gone.1.backend', 'web.9', 'store-2'];
    for (const name of [...names, ...names]) {
      assert.deepEqual(await search(name), [], name);
      clock.advance(searchMs);
    }
  });

  test("the container's own search domains → the same", async (t) => {
    const { search } = await start(t, { search: ['own.test'] });
    assert.deepEqual(await search('gone', 'own.test'), []);
  });

  test('other names → still lead outside', async (t) => {
    const { ask, search, clock } = await start(t);
    assert.deepEqual(await search('printer'), [wildcard]);
    assert.deepEqual(await ask('mail.example.test'), [wildcard], 'a public hostname');
    assert.deepEqual(await ask('gone.corp.test'), [wildcard], 'asked for by itself');
    assert.deepEqual(await search('web'), ['10.0.1.2']);
    assert.deepEqual(await ask('web.corp.test'), [wildcard], 'the service has an address');
    await ask('gone');
    assert.deepEqual(await ask('gone.example.test'), [wildcard], 'not a search domain');
    assert.deepEqual(await ask('gone.corp.test', '127.0.0.2'), [wildcard], 'another container');
    clock.advance(searchMs);
    assert.deepEqual(await ask('gone.corp.test'), [wildcard], 'later');
  });
});
