/** The registry of each lab. All serve the same directory, which is kept between runs. */
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { mustRun } from '../../e2e/support/command.ts';
import { checkout } from '../checkout.ts';
import type { Hosts } from '../cluster/cluster.ts';

export const registry = '10.77.0.254:5000';

const registryScript = join(checkout.root, 'infra', 'registry.sh');
const buildScript = join(checkout.root, 'test', 'e2e', 'apps', 'images', 'build.sh');
/** The first run builds the images from Debian's packages. */
const timeoutMs = 15 * 60_000;

/**
 * `first` is the image of the example. `next` has one more small layer, as after a change of the
 * application. `rebuilt` shares no layer with it, as after a new release of a public image.
 */
export type Version = 'first' | 'next' | 'rebuilt';

/** Starts the lab's registry unless it runs. */
async function serve({ labDirectory }: Hosts, data: string): Promise<void> {
  const link = join(labDirectory, 'switch', 'registry', 'data');
  if (existsSync(link)) return;
  for (const directory of [data, dirname(link)]) mkdirSync(directory, { recursive: true });
  symlinkSync(data, link);
  await mustRun(registryScript, ['up'], { env: { SHOAL_LAB: labDirectory } });
}

/** Puts the image of a recipe into the registry unless it is there. Returns its reference. */
export async function publish(cluster: Hosts, name: string, version: Version): Promise<string> {
  const archive = (await mustRun(buildScript, [name], { timeoutMs })).trim();
  await serve(cluster, join(dirname(archive), 'registry'));
  // The name of the archive has a hash of the recipe.
  const repository = basename(archive, '.tar');
  const url = `http://${registry}/v2/${repository}/tags/list`;
  const { tags }: { tags?: string[] } = JSON.parse(
    await cluster.exec('switch', ['curl', '-s', url]),
  );
  if (!tags?.includes(version)) {
    const options = { env: { SHOAL_LAB: cluster.labDirectory }, timeoutMs };
    await mustRun(join(import.meta.dirname, 'push.sh'), [archive, repository, version], options);
  }
  return `${registry}/${repository}:${version}`;
}
