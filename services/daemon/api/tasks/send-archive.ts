/** Sends an upload to another node, whose answer ends the call. */

/** Parts of an archive on their way to another node. */
const partBytesMax = 64 * 1024;

interface Upload<Request, Response> {
  /** Resolves when the connection can take more. */
  send(request: Request): Promise<void>;
  end(): void;
  readonly response: Promise<Response>;
}

/** `first` says what the archive is for; `part` makes the other requests. */
export async function sendArchive<Request, Response>(
  call: Upload<Request, Response>,
  first: Request,
  archive: AsyncIterable<Uint8Array>,
  part: (data: Uint8Array) => Request,
): Promise<Response> {
  const send = async (): Promise<void> => {
    await call.send(first);
    for await (const chunk of archive) {
      for (let at = 0; at < chunk.length; at += partBytesMax) {
        await call.send(part(chunk.subarray(at, at + partBytesMax)));
      }
    }
    call.end();
  };
  // If the node refuses the rest, its answer says why.
  const sent = send().catch(() => undefined);
  const response = await call.response;
  await sent;
  return response;
}
