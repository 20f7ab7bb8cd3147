/**
 * Tells the managers what one command does: its phases until it has a number, and its output. That is
 * kept from the start, and sent once there is a record. A log that cannot be sent fails no deployment.
 * The user sees the output with the same masks.
 */
import { stripVTControlCharacters } from 'node:util';
import { type Clock, type Timer, within } from '#lib/clock';
import { Exit } from '#lib/process/exit';
import { Mask, MaskedWriter } from '#lib/text/mask';
import { isRefusedAs } from '#model/reasons/refusals';
import { leaseMs, logLimits, type VersionName } from '#model/updates/deployment';
import { type Api, path, unlessDenied } from '#services/shared/client/api';
import type { DeployContext, DeployJournal, LiveProgress, Progress } from '../context.ts';
import { writeOnce } from '../wait/elections.ts';
import { errorText } from './run.ts';

export interface JournalOptions {
  readonly stack: string;
  /** The record that the leader has opened for a commit. The leader also keeps it alive, and ends it. */
  readonly id?: string;
}

export interface JournalDeps {
  client(): Api;
  readonly clock: Clock;
}

const sendMs = 250;
/** After this many failures in a row, the log waits for the next output or the end of the command. */
const failuresMax = 120;
const renewalMs = leaseMs / 5;
/** How long the end of a command waits for a daemon that does not take the log. */
const flushMsMax = 5_000;
/** Programs decide by these fields of the JSON output, which have no text of the user. */
const codeFields = new Set(['Action', 'Kind', 'Harm']);
const { headBytes, tailBytes, pieceChars } = logLimits;

export class Journal implements DeployJournal {
  readonly #options: JournalOptions;
  readonly #deps: JournalDeps;
  readonly #cancel = new AbortController();
  readonly #secrets: (() => readonly string[])[] = [];
  readonly #known: string[];
  readonly #writers: MaskedWriter[] = [];
  /** `count` is the number of secrets and names in it. Both only grow. */
  #cached = { count: 0, mask: new Mask([]) };
  #id: string | undefined;
  #unsent = '';
  /** The piece whose answer is missing. The log may have it. */
  #doubtful: string | undefined;
  /** The end of the log, from the last answer. */
  #offset = 0;
  #sending: Promise<void> = Promise.resolve();
  #sendTimer: Timer | undefined;
  /** Set while this command has a record without a number. */
  #renewal: Timer | undefined;
  #failures = 0;
  #isOver = false;

  constructor(options: JournalOptions, deps: JournalDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#id = options.id;
    this.#known = [options.stack];
  }

  get cancelled(): AbortSignal {
    return this.#cancel.signal;
  }

  hide(secrets: () => readonly string[]): void {
    this.#secrets.push(secrets);
  }

  spare(names: readonly string[]): void {
    this.#known.push(...names);
  }

  masked(text: string): string {
    return this.#mask().apply(text);
  }

  write(text: string): void {
    this.#unsent += text;
    if (this.#unsent.length > 2 * (headBytes + tailBytes)) {
      const all = this.masked(this.#unsent);
      this.#unsent = `${all.slice(0, headBytes)}\n[some output is left out]\n${all.slice(-tailBytes)}`;
    }
    this.#sendSoon();
  }

  /** Returns a context whose output is masked, and also goes into the log. */
  attach<C extends DeployContext>(context: C): C {
    const logging = (show: (text: string) => void) => {
      const writer = new MaskedWriter(() => this.#mask(), show);
      this.#writers.push(writer);
      return (text: string): void => {
        this.write(text);
        writer.write(text);
      };
    };
    const maskedField = (key: string, value: unknown): unknown =>
      typeof value === 'string' && !codeFields.has(key) ? this.masked(value) : value;
    const live = context.live && this.#loggingLive(context.live);
    return {
      ...context,
      journal: this,
      print: logging(context.print),
      note: logging(context.note),
      printJson: (value: object) => context.print(`${JSON.stringify(value, maskedField)}\n`),
      live,
    };
  }

  async open(client: Api, { commit, message }: VersionName): Promise<string | undefined> {
    if (this.#id !== undefined) return this.#id;
    const body = { Commit: commit, Message: message };
    const target = path`/shoal/v1/stacks/${this.#options.stack}/records`;
    const opening = writeOnce(() => client.post<{ ID: string }>(target, { body }));
    this.#id = (await unlessDenied(opening))?.ID;
    if (this.#id !== undefined) this.#renewSoon();
    this.#sendSoon();
    return this.#id;
  }

  async report(body: Progress): Promise<void> {
    if (this.#id === undefined) return;
    try {
      await this.#deps.client().post(this.#path(), { body });
    } catch (error) {
      if (isRefusedAs(error, 'cancelled')) this.#cancel.abort(error);
    }
    this.cancelled.throwIfAborted();
  }

  handOver(): void {
    this.#renewal?.cancel();
    this.#renewal = undefined;
  }

  async flush(): Promise<void> {
    await within(this.#deps.clock, flushMsMax, this.#send());
  }

  /** Runs the command, and ends a record that it has opened and that has got no number. */
  async keep<T>(work: () => Promise<T>): Promise<T> {
    let result: Progress = { State: 'succeeded' };
    try {
      return await work();
    } catch (error) {
      this.#mask().applyToError(error);
      const failure = { State: 'failed', Error: this.masked(errorText(error)) } as const;
      result = error instanceof Exit ? { State: 'interrupted' } : failure;
      throw this.cancelled.reason ?? error;
    } finally {
      for (const writer of this.#writers) writer.end();
      const isOpen = this.#renewal !== undefined;
      this.handOver();
      this.#isOver = true;
      this.#sendTimer?.cancel();
      if (/[^\n]/.test(this.#unsent.slice(-1))) this.write('\n');
      await this.flush();
      if (isOpen) await Promise.allSettled([this.report(result)]);
    }
  }

  #mask(): Mask {
    const secrets = this.#secrets.flatMap((read) => read());
    const count = secrets.length + this.#known.length;
    if (count !== this.#cached.count)
      this.#cached = { count, mask: new Mask(secrets, this.#known) };
    return this.#cached.mask;
  }

  #path(): string {
    return path`/shoal/v1/stacks/${this.#options.stack}/records/${this.#id ?? ''}`;
  }

  /** A build is one long request, so calls cannot renew this lease as they do that of a rollout. */
  #renewSoon(): void {
    this.#renewal = this.#deps.clock.schedule(renewalMs, () => {
      void Promise.allSettled([this.report({})]).then(() => this.#renewal && this.#renewSoon());
    });
  }

  #sendSoon(): void {
    if (this.#id === undefined || this.#isOver) return;
    this.#sendTimer ??= this.#deps.clock.schedule(sendMs, () => {
      void this.#send().then(() => {
        this.#sendTimer = undefined;
        const hasLines = this.#doubtful !== undefined || this.#unsent.includes('\n');
        if (hasLines && this.#failures < failuresMax) this.#sendSoon();
      });
    });
  }

  #send(): Promise<void> {
    this.#sending = this.#sending.then(() => this.#sendLines());
    return this.#sending;
  }

  /** An unfinished line stays, because it may end in the first half of a secret. */
  async #sendLines(): Promise<void> {
    if (this.#id === undefined) return;
    const all = this.#unsent.replace(/\r+\n|\r(?!$)/g, '\n');
    const end = all.lastIndexOf('\n') + 1;
    let rest = this.masked(stripVTControlCharacters(all.slice(0, end)));
    this.#unsent = all.slice(end);
    try {
      if (this.#doubtful !== undefined) await this.#post(this.#doubtful);
      while (rest !== '') {
        const piece = rest.slice(0, rest.lastIndexOf('\n', pieceChars - 1) + 1 || pieceChars);
        rest = rest.slice(piece.length);
        await this.#post(piece);
      }
    } catch {
      // The next leader takes it.
      this.#unsent = rest + this.#unsent;
      this.#failures++;
    }
  }

  async #post(Text: string): Promise<void> {
    const query = { repeatsAfter: this.#doubtful && String(this.#offset) };
    this.#doubtful = Text;
    const answer = await this.#deps
      .client()
      .post<{ Offset: number } | undefined>(`${this.#path()}/log`, { query, body: { Text } });
    this.#offset = answer?.Offset ?? 0;
    this.#doubtful = undefined;
    this.#failures = 0;
  }

  #loggingLive(live: LiveProgress): LiveProgress {
    const shown = new Map<string, string>();
    return {
      keep: () => live.keep(),
      show: (lines) => {
        for (const { key, name = key, text } of lines) {
          if (shown.get(key) !== text) this.write(`${name}: ${text}\n`);
          shown.set(key, text);
        }
        live.show(lines.map((line) => ({ ...line, text: this.masked(line.text) })));
      },
      alert: (head, text) => {
        this.write(`${head} ${text}\n`);
        live.alert(head, this.masked(text));
      },
      quote: (head, line) => {
        this.write(`${head} ${line}\n`);
        live.quote(head, this.masked(line));
      },
    };
  }
}
