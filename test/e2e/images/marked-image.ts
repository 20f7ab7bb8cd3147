/** Small images for tests. Each has a layer of its own with the file /mark, which holds its name. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { busyboxLayers, sha256, tarOf } from '../runtime/busybox-archive.ts';
import { lab } from '../support/small-lab.ts';

export const registry = '10.77.0.254:5000';

export async function writeLabFile(name: string, content: Uint8Array | string): Promise<string> {
  const path = join(lab.directory, name);
  await writeFile(path, content);
  return path;
}

export function markLayer(name: string): Promise<Buffer> {
  return tarOf([{ name: 'mark', content: name }]);
}

/** Returns the path of an archive with the image `NAME:latest`. */
export async function markedArchive(name: string): Promise<string> {
  const [program = Buffer.alloc(0)] = await busyboxLayers();
  const layers = [program, await markLayer(name)].map((content) => ({
    name: `${sha256(content)}/layer.tar`,
    content,
  }));
  const rootfs = {
    type: 'layers',
    diff_ids: layers.map(({ content }) => `sha256:${sha256(content)}`),
  };
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const config = JSON.stringify({
    os: 'linux',
    architecture,
    config: { Env: ['PATH=/bin'] },
    rootfs,
  });
  const Config = `${sha256(config)}.json`;
  const manifest = [{ Config, RepoTags: [`${name}:latest`], Layers: layers.map((l) => l.name) }];
  const documents = [
    { name: Config, content: config },
    { name: 'manifest.json', content: JSON.stringify(manifest) },
  ];
  return writeLabFile(`${name}.tar`, await tarOf([...layers, ...documents]));
}

/** Puts the image into the lab's registry, and returns its name there. */
export async function publish(name: string): Promise<string> {
  await lab.registry('push', await markedArchive(name), `${name}:latest`);
  return `${registry}/${name}:latest`;
}
