/** The rule by which a container runs without the entrypoint of its image. */

/** Whether the entrypoint is one empty word. An empty list keeps the image's entrypoint. */
export function clearsEntrypoint(entrypoint: readonly string[]): boolean {
  return entrypoint.length === 1 && entrypoint[0] === '';
}
