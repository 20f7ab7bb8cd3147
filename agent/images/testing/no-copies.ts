/** The copier of a node whose peers have no images. */
import assert from 'node:assert/strict';
import type { ImageCopier } from '../image-copier.ts';

export const noCopies: Pick<ImageCopier, 'locate' | 'copy'> = {
  locate: async () => undefined,
  copy: () => assert.fail('no node has an image'),
};
