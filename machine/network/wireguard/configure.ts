/** Gives `wg` the configuration of an interface. No argument contains the private key. */
import { type Disk, ownerOnly } from '#lib/disk/disk';
import { explain, ShoalError } from '#lib/errors';
import type { CommandResult, RunCommand } from '#lib/process/command';

/** Since 25.04, Ubuntu confines `wg` with this profile, which lets it read only one directory. */
const profile = '/etc/apparmor.d/wg';
const directory = '/etc/wireguard';

export interface ConfigureDeps {
  readonly disk: Disk;
  readonly run: RunCommand;
}

export async function configureLink(
  link: string,
  text: string,
  deps: ConfigureDeps,
): Promise<void> {
  const isConfined = (await deps.disk.stat(profile)) !== undefined;
  const { code, stderr } = isConfined
    ? await loadFromFile(link, text, deps)
    : await deps.run('wg', ['syncconf', link, '/dev/stdin'], text);
  if (code === 0) return;
  const reason = stderr.trim().split('\n')[0] || `exit code ${code}`;
  const hint = /permission denied/i.test(reason) ? '; see whether AppArmor confines wg' : '';
  throw new ShoalError('internal', `WireGuard refuses its configuration: ${reason}${hint}`);
}

async function loadFromFile(
  link: string,
  text: string,
  { disk, run }: ConfigureDeps,
): Promise<CommandResult> {
  // With the ending `.conf`, wg-quick would take it for one of the operator's tunnels.
  const path = `${directory}/${link}.loading`;
  try {
    await disk.makeDirectory(directory, ownerOnly.directory);
    await disk.overwrite(path, text, ownerOnly.file);
    return await run('wg', ['syncconf', link, path], '').finally(() => disk.remove(path));
  } catch (error) {
    if (!(error instanceof Error && 'syscall' in error)) throw error;
    const message = `the configuration of WireGuard cannot be put into ${path}: ${explain(error)}`;
    throw new ShoalError('unavailable', message);
  }
}
