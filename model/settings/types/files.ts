/** The values of the labels `shoal.files` and `shoal.files.volumes`. */
import type { ValueType } from '../values.ts';

/** An archive that the container gets as a read-only file or folder. */
export interface MountedArchive {
  readonly target: string;
  readonly archive: string;
}

/** A volume that stands for a path of the project, with the archive of that path's content. */
export interface CarriedVolume {
  readonly volume: string;
  readonly archive: string | undefined;
  /** Set if the user has copied the path in, because it cannot travel. An edit changes it. */
  readonly fingerprint?: string | undefined;
}

/** Escapes what would end an entry of the list. */
export function mountedArchiveText({ target, archive }: MountedArchive): string {
  return `${target.replace(/[%,=\p{Cc}\u2028\u2029]/gu, encodeURIComponent)}=${archive}`;
}

export const mountedArchive: ValueType<MountedArchive> = {
  syntax: '/TARGET=ARCHIVE',
  parse: (text) => {
    const [, target, archive] = /^(\/[^=]+)=([\w.-]+)$/.exec(text) ?? [];
    if (target !== undefined && archive !== undefined) {
      return { target: decodeURIComponent(target), archive };
    }
    throw new Error(`${JSON.stringify(text)} is not /TARGET=ARCHIVE`);
  },
};

export function carriedVolumeText({ volume, archive, fingerprint }: CarriedVolume): string {
  if (archive !== undefined) return `${volume}=${archive}`;
  return fingerprint === undefined ? volume : `${volume}@${fingerprint}`;
}

const volumeSyntax = 'VOLUME, VOLUME=ARCHIVE or VOLUME@FINGERPRINT';

export const carriedVolume: ValueType<CarriedVolume> = {
  syntax: volumeSyntax,
  parse: (text) => {
    const [, volume, archive, fingerprint] = /^([\w.-]+)(?:=([\w.-]+)|@(\w+))?$/.exec(text) ?? [];
    if (volume !== undefined) return { volume, archive, ...(fingerprint && { fingerprint }) };
    throw new Error(`${JSON.stringify(text)} is not ${volumeSyntax}`);
  },
};
