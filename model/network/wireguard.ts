/** Plugin and keys of nodes that take part in encrypted networks. */

/** A node with this plugin can run tasks of encrypted networks. */
export const encryptionPlugin = { type: 'Network', name: 'overlay-encrypted' } as const;

/** 32 bytes in base64, as WireGuard writes keys: 43 characters, the last with only 4 bits. */
const keyPattern = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;

export function isWireguardKey(text: string): boolean {
  return keyPattern.test(text);
}
