/** A headless Chromium that talks only to loopback, and to an address that the test names. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';

const names = ['chromium', 'chromium-browser', 'google-chrome'];

/** `ports` leads hosts, such as `*.example.com`, to ports of loopback. */
export function launchBrowser(
  ports: Readonly<Record<string, number>> = {},
  address = '127.0.0.1',
): Promise<Browser> {
  const { CHROMIUM, PATH = '' } = process.env;
  const candidates = PATH.split(delimiter).flatMap((folder) =>
    names.map((name) => join(folder, name)),
  );
  const executablePath = CHROMIUM ?? candidates.find((path) => existsSync(path));
  if (executablePath === undefined)
    throw new Error('install chromium, or set CHROMIUM to its path');
  const mapped = Object.entries(ports)
    .map(([host, port]) => `MAP ${host} 127.0.0.1:${port}, `)
    .join('');
  return chromium.launch({
    executablePath,
    args: [
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--no-proxy-server',
      `--host-resolver-rules=${mapped}MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE ${address}`,
    ],
  });
}
