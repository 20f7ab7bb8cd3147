/** Tells the version that a Docker Engine reports for its node from that of shoald. */

/** Docker Engines that can join have this major version or a later one. shoald is far below. */
const dockerMajorMin = 17;

export function isDockerVersion(version: string): boolean {
  return Number.parseInt(version, 10) >= dockerMajorMin;
}
