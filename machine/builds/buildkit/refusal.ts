/** The error for everything that only a real BuildKit can do. */
import { ShoalError } from '#lib/errors';

/** `docker build` ignores `docker buildx use`, so the advice names the builder each time. */
export const buildKitAdvice =
  'run "docker buildx create --name buildkit --driver docker-container --driver-opt ' +
  'default-load=true" once, and build with "--builder buildkit"';

export function needsBuildKit(what: string): ShoalError {
  const message = `the node's builder does not support ${what}. For a real BuildKit, ${buildKitAdvice}`;
  return new ShoalError('unimplemented', message);
}
