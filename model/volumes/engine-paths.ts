/** The paths of a Docker Engine that published stack files mount, and that Shoal does not have. */
import { normalSource } from './normal-path.ts';

export const dockerRoot = '/var/lib/docker';

/** Whether a mount of the path is meant to show the logs or other files of an Engine's containers. */
export function isContainerFilesPath(source: string, dataRoot = dockerRoot): boolean {
  const path = normalSource(source);
  return path === dataRoot || `${path}/`.startsWith(`${dataRoot}/containers/`);
}

export const containerFilesAdvice =
  'Shoal keeps no logs or other files of containers there: collect logs with a log driver or ' +
  'through /var/run/docker.sock';
