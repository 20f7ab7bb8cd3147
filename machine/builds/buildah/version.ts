/** Tells from the output of `buildah --version` what a node needs for builds. */

/** That of Debian 12. Ubuntu 22.04 has 1.23, which lacks several flags. */
const oldestVersion = '1.28';

function versionOf(printed: string): string {
  return /version (\S+)/.exec(printed)?.[1] ?? '0';
}

function isAtLeast(printed: string, lowest: string): boolean {
  return versionOf(printed).localeCompare(lowest, 'en', { numeric: true }) >= 0;
}

/** Undefined if the version is new enough. */
export function versionProblem(printed: string): string | undefined {
  if (isAtLeast(printed, oldestVersion)) return undefined;
  return (
    `builds need buildah ${oldestVersion} or newer, but this node has ${versionOf(printed)}: ` +
    'build on a node with Debian 12, Ubuntu 24.04 or newer, or run BuildKit in a container with ' +
    '"docker buildx create --name buildkit --driver docker-container" and ' +
    '"docker build --builder buildkit --load"'
  );
}

/** Newer versions do not start without netavark, although the node makes the networks of steps. */
export function needsNetavark(printed: string): boolean {
  return isAtLeast(printed, '1.35');
}
