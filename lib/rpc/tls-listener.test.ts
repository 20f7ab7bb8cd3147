import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { createClient } from './client.ts';
import { RpcServer } from './server.ts';
import { channelTo, EchoService, organization, TestAuthority } from './testing/echo.ts';

const authority = new TestAuthority();
const hasIpv6 = Object.values(networkInterfaces()).some((infos) =>
  infos?.some(({ address }) => address === '::1'),
);

for (const host of ['0.0.0.0', '::']) {
  test(`listener on ${host} → serves both families, and knows callers by their own addresses`, async (t) => {
    const rules = { organization, standingOf: () => undefined };
    const server = new RpcServer({ rules }, { clock: systemClock, log: nullLogger });
    server.handle(EchoService, { unary: async (_request, { peer }) => ({ text: peer.address }) });
    const port = await server.listenTls({ host, port: 0 }, authority.serverTls());
    t.after(() => server.stop(0));
    const seenAt = async (address: string): Promise<string> => {
      const channel = channelTo(`${address}:${port}`, authority, authority.issue());
      t.after(() => channel.close());
      return (await createClient(EchoService, channel).unary({ text: '' })).text;
    };
    assert.equal(await seenAt('127.0.0.1'), '127.0.0.1');
    if (hasIpv6) assert.equal(await seenAt('[::1]'), '::1');
  });
}
