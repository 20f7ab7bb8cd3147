/** What the watchers of a runtime learn about the containers and images of the node. */
import type { ContainerInfo, ExitStatus, ImageInfo } from './types.ts';

export type ContainerEvent = { readonly id: string } & (
  | { readonly kind: 'create' | 'start' | 'oom' }
  /** Comes before the signal is sent, and so before the exit that it causes. */
  | { readonly kind: 'kill'; readonly signal: number }
  /** The runtime has resumed a paused container, so that it can handle a signal. */
  | { readonly kind: 'unpause' }
  | { readonly kind: 'exit'; readonly exit: ExitStatus }
  /** A request to stop the container is done. Follows its exit. */
  | { readonly kind: 'stop' }
  | { readonly kind: 'remove'; readonly info: ContainerInfo }
  /** The health has changed. The agent emits this: the runtime only runs the checks. */
  | { readonly kind: 'health'; readonly status: 'healthy' | 'unhealthy' }
);

export type RuntimeEvent =
  | ContainerEvent
  /** The agent has pulled or copied an image for a task. `id` is the id of the image. */
  | { readonly kind: 'pull'; readonly id: string; readonly image: ImageInfo }
  /** The event stream was reopened. Events may have been lost: list the containers again. */
  | { readonly kind: 'reconnected' };
