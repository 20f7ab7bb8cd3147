/**
 * Reads the passwd and group files of images from their unpacked layers, without following symbolic
 * links out of them. The result is cached, because only a repair changes an image.
 */

import { RecentMap } from '#lib/collections';
import { readInside } from '../../images/inside.ts';
import type { ImageViews } from '../../images/view.ts';
import { emptyUserDatabase, type UserDatabase } from '../../oci/user.ts';

const imagesMax = 512;

export async function readDatabase(root: string): Promise<UserDatabase> {
  const [passwd, group] = await Promise.all([
    readInside(root, '/etc/passwd'),
    readInside(root, '/etc/group'),
  ]);
  return { passwd, group };
}

export class ImageUsers {
  readonly #views: ImageViews;
  readonly #known = new RecentMap<string, Promise<UserDatabase>>(imagesMax);

  constructor(views: ImageViews) {
    this.#views = views;
  }

  /** Reads the files of the image with this chain id. */
  read(chainId: string): Promise<UserDatabase> {
    const known = this.#known.get(chainId);
    if (known !== undefined) return known;
    const loading = this.#load(chainId);
    this.#known.set(chainId, loading);
    loading.catch(() => this.#known.delete(chainId));
    return loading;
  }

  forget(): void {
    this.#known.clear();
  }

  async #load(chainId: string): Promise<UserDatabase> {
    return (await this.#views.withRoot(chainId, readDatabase)) ?? emptyUserDatabase;
  }
}
