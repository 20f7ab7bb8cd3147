/** Tells the bind mounts that may have data from those of the system. */

/** Directories that every node has, and in which applications keep no data. */
const systemPath = /^\/(dev|proc|sys|run|tmp|var\/run|etc\/(localtime|timezone))(\/|$)|^\/$/;

/** Whether tasks may keep data in a bind mount of this path. */
export function isDataPath(source: string): boolean {
  return !systemPath.test(source);
}
