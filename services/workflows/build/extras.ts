/** The named contexts and ssh agents of a build. The daemon asks for each when it needs it. */

import { stat } from 'node:fs/promises';
import { connect } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { ignoreRejection } from '#lib/signal';
import type { QuestionJson } from '#services/shared/api-types/node';
import { path } from '#services/shared/client/api';
import type { SenderContext } from './context.ts';
import { isRemote, packContext, requireDirectory } from './sources.ts';

/** Reads `ID[=SOCKET]`. Returns the id and the path of the socket. */
async function agentOf(context: SenderContext, text: string): Promise<readonly [string, string]> {
  const [, id = '', given] = /^([\w.-]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (id === '') throw new Error(`invalid --ssh "${text}": want "default" or ID=SOCKET`);
  const socket = given || context.variable('SSH_AUTH_SOCK');
  if (!socket) throw new Error(`ssh ${id}: SSH_AUTH_SOCK is not set: start ssh-agent`);
  if ((await stat(socket).catch(() => undefined))?.isSocket()) return [id, socket];
  const advice = 'add the key to ssh-agent with ssh-add, and leave out the path';
  throw new Error(`ssh ${id}: ${socket} is not the socket of an agent: ${advice}`);
}

export class Extras {
  readonly #context: SenderContext;
  /** What the daemon is told about each context. It does not learn the paths of directories. */
  readonly #contexts = new Map<string, string>();
  readonly #directories = new Map<string, string>();
  readonly #agents = new Map<string, string>();
  readonly #ended = new AbortController();

  private constructor(context: SenderContext) {
    this.#context = context;
  }

  static async read(
    context: SenderContext,
    contexts: Readonly<Record<string, string>>,
    ssh: readonly string[],
  ): Promise<Extras> {
    const extras = new Extras(context);
    for (const [name, value] of Object.entries(contexts)) {
      const isLocal = !isRemote(value) && !value.startsWith('docker-image://');
      if (isLocal) extras.#directories.set(name, await requireDirectory(value));
      extras.#contexts.set(name, isLocal ? 'client' : value);
    }
    for (const text of ssh) extras.#agents.set(...(await agentOf(context, text)));
    return extras;
  }

  get isEmpty(): boolean {
    return this.#contexts.size + this.#agents.size === 0;
  }

  get preamble(): object {
    return { Contexts: Object.fromEntries(this.#contexts), Agents: [...this.#agents.keys()] };
  }

  /** Rejects if the build cannot go on. */
  async answer({ Kind, Name, Ticket }: QuestionJson): Promise<void> {
    const client = this.#context.client();
    const source = (Kind === 'ssh' ? this.#agents : this.#directories).get(Name);
    if (source === undefined) throw new Error(`the daemon asks for the unknown ${Kind} ${Name}`);
    if (Kind !== 'ssh') {
      const stream = await packContext(source, []);
      return client.post(path`/shoal/v1/build/contexts/${Ticket}`, { stream });
    }
    const { input, output } = await client.talk(path`/shoal/v1/build/agents/${Ticket}`);
    if (input === undefined) throw new Error('the connection to the daemon cannot carry ssh');
    const agent = connect(source);
    const { signal } = this.#ended;
    // After an error, the program in the step reports that its agent has gone.
    void ignoreRejection(pipeline(output, agent, input, { signal }));
  }

  close(): void {
    this.#ended.abort();
  }
}
