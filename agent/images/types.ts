/** What a node needs to copy images from other nodes. */
import type {
  FetchImageRequest,
  ImageChunk,
  ImageLocation,
  LocateImageRequest,
} from '#proto/gen/shoal';

/** An image that a task of this node needs. */
export interface WantedImage {
  /** As in the spec of the task. */
  readonly reference: string;
  /** Whether a deployment has built it. */
  readonly isBuilt?: boolean | undefined;
  /** The managers want a task that should run, and the tasks that wait for a copy come and go. */
  taskId(): string;
}

/** The `Images` service of the managers. */
export interface ImageManagers {
  locate(request: LocateImageRequest, signal: AbortSignal): Promise<ImageLocation>;
  fetch(
    request: FetchImageRequest,
    location: ImageLocation,
    signal: AbortSignal,
  ): AsyncIterable<ImageChunk>;
}
