/** A signed apt repository with the package of this checkout, on a web server in the lab's switch. */
import { join } from 'node:path';
import { mustRun } from '../e2e/support/command.ts';
import { makeKey } from '../package/tools.ts';
import { root, type VmLab } from './lab.ts';
import { currentPackage } from './packages.ts';

export const repositoryUrl = 'http://switch';

export async function serveRepository(lab: VmLab): Promise<void> {
  const script = join(root, 'infra', 'release', 'apt-repository.sh');
  const folder = join(lab.directory, 'apt');
  const flags = ['--key', await makeKey(lab.directory, false), '--url', repositoryUrl];
  // The guests' clocks fall behind, and apt refuses a signature from the future.
  await mustRun('faketime', ['yesterday', script, ...flags, folder, await currentPackage()]);
  await lab.sh('switch', `busybox httpd -h ${folder}`);
}
