/** A disk of which only mount tables and the names of files are read. */
import type { FolderDisk } from '../folder-kinds.ts';

export class FakeFolderDisk implements FolderDisk {
  /** The paths of the files. Folders exist through them. */
  readonly files: string[];
  /** By `self` or a process id: the types of the file systems, by mount point. */
  readonly mounts: Record<string, Record<string, string>> = { self: { '/': 'ext4' } };
  readonly listed: string[] = [];

  constructor(...files: string[]) {
    this.files = files;
  }

  async read(path: string): Promise<Buffer | undefined> {
    const mounts = Object.entries(this.mounts[path.split('/')[2] ?? ''] ?? {});
    const lines = mounts.map(([point, type]) => `9 1 0:5 / ${point} rw shared:1 - ${type} x rw`);
    return Buffer.from(lines.join('\n'));
  }

  async list(directory: string): Promise<string[]> {
    this.listed.push(directory);
    if (this.files.includes(directory)) throw Object.assign(new Error('file'), { code: 'ENOTDIR' });
    const inside = this.files.filter((path) => path.startsWith(`${directory}/`));
    return [...new Set(inside.map((path) => path.slice(directory.length).split('/')[1] ?? ''))];
  }
}
