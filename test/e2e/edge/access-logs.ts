/** `shoal route logs` for requests that several nodes have taken. */
import { test } from 'node:test';
import { ask } from './client.ts';
import { at, lab, served, shown } from './lab.ts';

export function accessLogTests(): void {
  test('requests to two nodes, of which one is refused → any manager shows them in order', async (t) => {
    t.after(() => lab.docker('m1', 'service', 'rm', 'logged'));
    await lab.createApp(
      'logged',
      '--route logged.internal:8080 --route-log --route-deny-paths /no',
    );
    for (const node of ['m1', 'w1']) await served(node, 'logged.internal');
    await ask(await at('w1', 'logged.internal', '/yes?token=secret'));
    await shown('route logs', / \/yes /);
    await ask(await at('m1', 'logged.internal', '/no'));
    const request = String.raw`10\.77\.0\.254 - GET logged\.internal`;
    const lines = [
      String.raw`\S+Z w1 ${request} /yes HTTP/1\.1 200 \d+ \d+ms logged\.1\.\w{12}`,
      String.raw`\S+Z m1 ${request} /no HTTP/1\.1 404 \d+ \d+ms -`,
    ];
    await shown('route logs --tail 2 logged.internal', new RegExp(`^${lines.join('\n')}\n$`), 'm2');
    await shown('route logs --tail 1 --status 2xx', new RegExp(`^${lines[0]}\n$`), 'm2');
  });
}
