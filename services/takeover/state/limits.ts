/** The limits of a state folder. Each is checked before the memory is allocated. */

const mebibyte = 1024 * 1024;

/** Certificates, keys and `docker-state.json` have a few kilobytes. */
export const smallFileBytesMax = mebibyte;
/** Docker ends a transaction at about 1.5 MB, and one object may have a few more. */
export const recordBytesMax = 16 * mebibyte;
/** The files of the log since the newest snapshot. Docker takes one every 10,000 entries. */
export const logBytesMax = 4096 * mebibyte;
/** Entries wait in memory until the log says that they are committed, usually in the next record. */
export const uncommittedBytesMax = 128 * mebibyte;
/** A snapshot, and all objects together. 1,000 services with 15,000 tasks have about 15 MB. */
export const stateBytesMax = 256 * mebibyte;
/** Including tasks. A decoded task takes about 4 KiB. */
export const objectsMax = 250_000;

export function sizeText(bytes: number): string {
  return `${Math.ceil(bytes / mebibyte)} MiB`;
}
