/** Opens a secret link in the user's browser. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Context } from '../../context.ts';

/** The program that opens pages; undefined without a desktop. */
export function browserOf(
  { variable }: Pick<Context, 'variable'>,
  platform: string,
): string | undefined {
  if (variable('BROWSER')) return variable('BROWSER');
  if (platform === 'darwin') return 'open';
  return variable('DISPLAY') || variable('WAYLAND_DISPLAY') ? 'xdg-open' : undefined;
}

/**
 * All users can read the arguments of a process, so the browser gets a private file that redirects
 * to the link. Returns a function that removes the file.
 */
export function openInBrowser(context: Context, browser: string, link: string): () => void {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-dashboard-'));
  const file = join(directory, 'open.html');
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0;url=${link}">\n`, {
    mode: 0o600,
  });
  // Detached, so that Ctrl-C does not end the browser.
  spawn(browser, [file], { detached: true, stdio: 'ignore' })
    .on('error', ({ message }) =>
      context.note(`cannot run ${browser} (${message}): open the link yourself\n`),
    )
    .unref();
  return () => rmSync(directory, { recursive: true, force: true });
}
