/** A test alert from the leader to a receiver on the lab's switch. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

/** It ends with the lab. */
const receiver = `http.createServer(async (request, response) => {
  console.log(request.url, Buffer.concat(await request.toArray()).toString());
  response.writeHead(request.url.startsWith('/right-token') ? 204 : 404).end();
}).listen(8099)`;

export function alertTests(): void {
  test('alert test: a wrong URL → the reason without it; after secret update → the message', async (t) => {
    await lab.spawn('switch', 'receiver', process.execPath, '-e', receiver);
    const file = lab.path('m1', 'hook.txt');
    await writeFile(file, 'http://10.77.0.254:8099/wrong-token\n');
    await lab.mustShoal('m1', 'secret create hook', file);
    await lab.mustShoal('m1', 'swarm update --alert-secret hook --alert-format discord');
    t.after(async () => {
      await lab.mustShoal('m1', 'swarm update --alert-secret= --alert-format=');
      await lab.mustShoal('m1', 'secret rm hook');
    });
    await waitFor('an answer of the receiver', 60_000, async () => {
      const { code, stderr } = await lab.shoal('m1', 'alert', 'test');
      return code === 1 && stderr.endsWith('status 404: check the URL in the secret\n');
    });
    await writeFile(file, '\ufeffhttp://10.77.0.254:8099/right-token\r\n', 'utf16le');
    await lab.mustShoal('m1', 'secret update hook', file);
    assert.match(await lab.mustShoal('m1', 'alert test'), /^Sent a test message .*\(discord\)/);
    assert.match(
      await readFile(lab.logOf('receiver'), 'utf8'),
      /right-token\S* {"content":"TEST: /,
    );
    assert.doesNotMatch(await readFile(lab.path('m1', 'shoald.log'), 'utf8'), /-token/);
  });
}
