/**
 * A script that containerd runs in place of its shim program, which is slow to start. It follows
 * containerd's protocol for shims, in which `start` may answer with the address of a shim that runs
 * already, and `delete` cleans up what a shim has left. In any other case, it runs the real program.
 */
import { access, constants, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { type Script, sh } from '#lib/process/script';
import { quote } from '#lib/text/shell-quote';
import { installScript } from '../scripts.ts';

/** Where the shim has runc and crun keep their state, by namespace and container. */
const runtimeRoot = '/run/containerd/runc';

/**
 * The working directory is the container's bundle, which is named after it. If `answers` has a
 * directory of that name, the script records there what the real program answers. If it has a file,
 * the script runs its commands, which repeat such an answer. Nothing parses the answer, whose form
 * depends on containerd's version. containerd 1.x finds its shims again by the file `address`, so
 * the record includes that.
 *
 * containerd also calls `delete` after a shim has removed the container itself. Then the runtime's
 * state is gone, and the root is unmounted.
 */
export function launcherScript(answers: string, stateRoot: string): Script {
  return sh`#!/bin/sh
id=\${PWD##*/}
record=${quote(answers)}/$id
state=${quote(stateRoot)}
for action; do :; done

if [ "$action" = start ] && [ -f "$record" ]; then
  . "$record"
  exit
fi
if [ "$action" = delete ] && [ -d "$state" ] && [ ! -e "$state/$id" ]; then
  for entry in rootfs/*; do [ "$entry" != 'rootfs/*' ] || exit 0; done
fi

# As containerd does, look beside its own program last.
if ! command -v containerd-shim-runc-v2 >/dev/null; then
  containerd=$(readlink "/proc/$PPID/exe")
  PATH=$PATH:\${containerd%/*}
fi
[ "$action" = start ] && [ -d "$record" ] || exec containerd-shim-runc-v2 "$@"
containerd-shim-runc-v2 "$@" >"$record/answer" || exit
[ ! -e address ] || cp address "$record/address" || exit
exec cat "$record/answer"
`;
}

export interface LauncherPlace {
  /** Must allow programs, which /run often does not. */
  readonly scripts: string;
  /** In memory. Only this class and its script use it. */
  readonly answers: string;
  /** containerd's namespace. */
  readonly namespace: string;
}

export class Launcher {
  readonly #place: LauncherPlace;

  constructor(place: LauncherPlace) {
    this.#place = place;
  }

  /** Returns the script's path. Call it first: it drops the records of earlier processes. */
  async install(): Promise<string> {
    const { scripts, answers, namespace } = this.#place;
    await rm(answers, { recursive: true, force: true });
    await mkdir(answers, { recursive: true, mode: 0o700 });
    const text = launcherScript(answers, join(runtimeRoot, namespace));
    const path = await installScript(scripts, text);
    await access(path, constants.X_OK);
    return path;
  }

  /** Gives the container a new shim. Also returns the commands that repeat that shim's answer. */
  recording<T>(id: string, create: () => Promise<T>): Promise<readonly [T, Script]> {
    return this.#withRecord(id, async (record) => {
      await mkdir(record);
      const created = await create();
      const address = await unlessMissing(readFile(join(record, 'address')));
      const writing = address === undefined ? '' : `${printing(address)} >address && `;
      return [created, sh`${writing}${printing(await readFile(join(record, 'answer')))}\n`];
    });
  }

  /** Gives the container the shim whose answer `recording` has returned. */
  repeating<T>(id: string, answer: Script, create: () => Promise<T>): Promise<T> {
    return this.#withRecord(id, async (record) => {
      await writeFile(record, answer);
      return create();
    });
  }

  async #withRecord<T>(id: string, use: (record: string) => Promise<T>): Promise<T> {
    const record = join(this.#place.answers, id);
    try {
      return await use(record);
    } finally {
      await rm(record, { recursive: true, force: true });
    }
  }
}

/** A command that prints any bytes, and starts no program. */
function printing(bytes: Uint8Array): string {
  return `printf '${[...bytes].map((byte) => `\\${byte.toString(8)}`).join('')}'`;
}
