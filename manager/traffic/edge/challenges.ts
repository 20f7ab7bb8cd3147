/** Tells the leader's orders of certificates when the nodes answer an HTTP challenge. */

export interface ChallengeBoard {
  /**
   * Call this after storing the challenge in its `HostCertificate`. Resolves when all connected
   * nodes that serve routes answer the token. A node whose proxy cannot run, or that is down, does
   * not count, so that one such node does not block all certificates. Rejects with `unavailable`
   * and names the nodes if none can answer, or if one does not confirm the token in time.
   */
  whenPublished(token: string, signal: AbortSignal): Promise<void>;
}
