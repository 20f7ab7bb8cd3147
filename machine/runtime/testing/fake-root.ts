/** The files of fake containers: a directory that the test has made. */
import { open } from 'node:fs/promises';
import type { ContainerRoot } from '../types.ts';

/** Every fake container has a mount here. */
const fakeMountPaths = ['/data/mounted/here'];

export async function openFakeRoot(path: string): Promise<ContainerRoot> {
  const directory = await open(path, 'r');
  return { directory, mountPaths: fakeMountPaths, close: () => directory.close() };
}
