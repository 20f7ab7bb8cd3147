/** Gives copies and uploads the data of the volumes that this node owns. */
import { ShoalError, unlessMissing } from '#lib/errors';
import type { Volume } from '../records.ts';
import type { NamedVolume } from './fences.ts';
import { namesOf, requireOwned } from './rules.ts';
import type { WorkDeps } from './types.ts';

type Deps = Pick<WorkDeps, 'disk' | 'volumes'>;

export interface Source {
  readonly name: string;
  /** Has no symbolic links. */
  readonly directory: string;
}

/** Keeps the volumes mounted and in place during `read`. Throws unless they are the `wanted` ones. */
export async function withSources<T>(
  wanted: readonly NamedVolume[],
  { disk, volumes }: Deps,
  read: (sources: readonly Source[]) => Promise<T>,
): Promise<T> {
  const find = async (one: NamedVolume): Promise<Volume> =>
    requireOwned(one, await volumes.find(one.name));
  // The hold would mount another volume of that name, and only the hold keeps this one in place.
  for (const one of wanted) await find(one);
  const release = await volumes.hold(namesOf({ volumes: wanted }), 'read');
  try {
    const sources: Source[] = [];
    for (const one of wanted) {
      const { name, mountpoint } = await find(one);
      const directory = await unlessMissing(disk.realPath(mountpoint));
      if (directory === undefined) {
        throw new ShoalError(
          'failed_precondition',
          `the data of volume ${name} is missing: put ${mountpoint} back, or run "shoal backup restore ${name}"`,
        );
      }
      sources.push({ name, directory });
    }
    return await read(sources);
  } finally {
    release();
  }
}
