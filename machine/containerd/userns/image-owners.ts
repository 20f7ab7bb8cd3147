/**
 * Finds the files of an image that nobody could read in a user namespace. Their owner has no id
 * there, and the namespace's root has no rights over such files. The result is cached.
 */
import { RecentMap } from '#lib/collections';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { printable } from '#lib/text/printable';
import { idCount, tooHigh } from '#model/userns/ids';
import type { ImageViews } from '../../images/view.ts';

const imagesMax = 512;
/** After a boot, the search reads all directories of the image from the disk. */
const searchJob = { ...smallJob, deadlineMs: 300_000 };
const pathLengthMax = 200;

/** The tests of `find` for a file that gives these rights neither to all nor to a usable group. */
function lacking(rights: string): string {
  return `! -perm -o=${rights} ! ( -gid -${idCount} -perm -g=${rights} )`;
}

/** Many images have such owners on files that all may read, and those work. */
const unreadable = `-uid +${idCount - 1} ( -type d ${lacking('x')} -o ! -type d ${lacking('r')} )`;

/** Returns why the image at `root` cannot run in a user namespace; empty if it can. */
export async function ownerObstacle(root: string): Promise<string> {
  const search = [...unreadable.split(' '), '-printf', '%U /%P', '-quit'];
  const stdout = await mustRun(['find', root, ...search], searchJob);
  if (stdout === '') return '';
  const [, owner, path = ''] = /^(\d+) (.*)/s.exec(stdout) ?? [];
  const file = printable(path, pathLengthMax);
  return `only the user ${owner}, which ${tooHigh}, may read ${file} in its image`;
}

export class ImageOwners {
  readonly #views: Pick<ImageViews, 'withRoot'>;
  readonly #known = new RecentMap<string, Promise<string | undefined>>(imagesMax);

  constructor(views: Pick<ImageViews, 'withRoot'>) {
    this.#views = views;
  }

  /** Like `ownerObstacle`, for the image with this chain id. */
  async obstacle(chainId: string): Promise<string> {
    let search = this.#known.get(chainId);
    if (search === undefined) {
      search = this.#views.withRoot(chainId, ownerObstacle);
      this.#known.set(chainId, search);
      search.catch(() => this.#known.delete(chainId));
    }
    return (await search) ?? '';
  }
}
