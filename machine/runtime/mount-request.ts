/** One mount of a container, with its source resolved on this node. */

export interface MountRequest {
  readonly type: 'bind' | 'tmpfs' | 'image';
  /** A path on the node, or the reference of a local image. Not used for tmpfs. */
  readonly source: string;
  readonly target: string;
  /** As in mount(8): `ro`, `rprivate`, `size=65536k`, `mode=1777` … */
  readonly options: readonly string[];
  /** The directory of the image to mount, or that of the local volume at `source`. Empty for all. */
  readonly subpath?: string;
  /** The name of the volume at `source`. The runtime only stores it. */
  readonly volume?: string;
  /** The directory of the volume, if each start follows the links in `subpath` that stay in it. */
  readonly volumeRoot?: string;
  /** Set for a volume of a plugin. With `takesContent`, it gets the image's files if it is empty. */
  readonly plugin?: { readonly driver: string; readonly takesContent: boolean };
  /** After a takeover: the volumes of `directory` appear at `subpath`, also the linked ones. */
  readonly nodeVolumes?: { readonly directory: string; readonly subpath: string };
  /** Set for mounts that the agent adds itself. */
  readonly isInternal?: true;
  /** Set if the owners of its files already are those of the container's user namespace. */
  readonly isShifted?: true;
}
