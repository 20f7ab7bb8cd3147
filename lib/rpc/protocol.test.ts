import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { createClient } from './client.ts';
import { protocolHeader, protocolRefusal } from './protocol.ts';
import { channelTo, EchoService, startServer, TestAuthority } from './testing/echo.ts';

const own = { oldest: 2, newest: 3 };

test('protocol: a version in common → accepted; too old or too new → says what to upgrade', () => {
  for (const header of ['1-2', '2-2', '3-9']) assert.equal(protocolRefusal(header, own), undefined);
  assert.equal(protocolRefusal(undefined), undefined, 'a Docker Engine sends none');
  for (const header of [undefined, '1-1']) {
    assert.match(protocolRefusal(header, own)?.message ?? '', /too old .* Upgrade shoald$/);
  }
  for (const header of ['4-5', 'four', '']) {
    assert.match(protocolRefusal(header, own)?.message ?? '', /too new .* Upgrade the other node/);
  }
});

test('protocol: a call from a future version → refused before its handler runs', async () => {
  const authority = new TestAuthority();
  const seen: string[] = [];
  const { server, address } = await startServer(authority, (rpc) =>
    rpc.handle(EchoService, {
      async unary(request) {
        seen.push(request.text);
        return request;
      },
    }),
  );
  const channel = channelTo(address, authority, authority.issue());
  try {
    const future = createClient(EchoService, channel, { [protocolHeader]: '7-8' });
    await assert.rejects(future.unary({ text: 'future' }), (error) => {
      assert.ok(isShoalError(error, 'failed_precondition'));
      assert.match(error.message, /^shoald is too new/);
      return true;
    });
    await createClient(EchoService, channel, {}).unary({ text: 'released' });
    await createClient(EchoService, channel).unary({ text: 'present' });
    assert.deepEqual(seen, ['released', 'present']);
  } finally {
    channel.close();
    await server.stop(0);
  }
});
