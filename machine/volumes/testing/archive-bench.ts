import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Header, pack } from 'tar-stream';
import { systemDisk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeRuntime } from '../../runtime/testing/fake.ts';
import { VolumeArchives } from '../volume-archives.ts';
import { LocalVolumes, type Volume } from '../volumes.ts';

export const never = new AbortController().signal;

export class ArchiveBench {
  readonly directory: string;
  readonly volumes: LocalVolumes;
  readonly archives: VolumeArchives;
  readonly runtime: FakeRuntime;
  isSynced = false;

  constructor(directory: string) {
    const clock = new FakeClock();
    this.directory = directory;
    this.volumes = new LocalVolumes(
      { directory: join(directory, 'volumes') },
      { clock, disk: systemDisk },
    );
    this.runtime = new FakeRuntime({}, { clock });
    this.archives = new VolumeArchives({
      volumes: this.volumes,
      runtime: this.runtime,
      tasks: () => [],
      sync: async () => {
        this.isSynced = true;
      },
    });
  }

  create(name: string): Promise<Volume> {
    return this.volumes.create({ name, labels: {}, options: {}, ownerTaskId: '' });
  }

  async backup(name: string): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for await (const { data } of this.archives.backup(name, never)) parts.push(data);
    return Buffer.concat(parts);
  }

  restore(name: string, archive: Uint8Array, force = false): Promise<readonly string[]> {
    return this.archives.restore({ name, force }, inChunks(archive), never);
  }
}

export async function* inChunks(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 4096) yield bytes.subarray(at, at + 4096);
}

export async function withBench(story: (bench: ArchiveBench) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-archives-'));
  try {
    await story(new ArchiveBench(directory));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

export type Entry = Partial<Header> & { readonly name: string };

export async function archiveOf(entries: readonly Entry[]): Promise<Buffer> {
  const archive = pack();
  for (const entry of entries) {
    if (entry.linkname === undefined) archive.entry(entry, 'x');
    else archive.entry(entry);
  }
  archive.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of archive) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}
