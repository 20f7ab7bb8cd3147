/** Recognizes the failure of a TLS handshake with a peer that answered in plain text. */

/** `message` is that of the handshake's error. OpenSSL's wording differs by its version. */
export function metPlainText(message: string): boolean {
  return /wrong version number|packet length too long|record layer failure/i.test(message);
}
