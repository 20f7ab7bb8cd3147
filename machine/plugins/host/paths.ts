/** Where the files of plugins are. */
import { join } from 'node:path';
import type { Tree } from '../types.ts';

export const idPattern = /^[0-9a-f]{64}$/;
/** Docker has the same name for it. */
export const propagatedName = 'propagated-mount';

export class PluginPaths {
  /** Has the record `ID.json` and the directory `ID` of each plugin. */
  readonly directory: string;
  readonly logs: string;
  readonly #execRoot: string;

  constructor({ dataRoot, execRoot }: { readonly dataRoot: string; readonly execRoot: string }) {
    this.directory = join(dataRoot, 'plugins');
    this.logs = join(this.directory, 'logs');
    this.#execRoot = execRoot;
  }

  home(id: string): string {
    return join(this.directory, id);
  }

  root({ id, tree }: Tree): string {
    return join(this.home(id), tree);
  }

  propagated(id: string): string {
    return join(this.home(id), propagatedName);
  }

  /** The directory of the plugin's socket. It is short, because the path of a socket must be. */
  sockets(id: string): string {
    return join(this.#execRoot, 'plugins', id.slice(0, 12));
  }
}
