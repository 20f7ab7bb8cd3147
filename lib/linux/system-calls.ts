/**
 * The system calls that Node.js lacks. One small Perl program makes them. It starts with the first
 * call and ends with this process, because starting a program costs as much as a hundred calls.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { fstatSync } from 'node:fs';
import { Socket } from 'node:net';
import { systemClock } from '../clock.ts';
import { ShoalError } from '../errors.ts';
import { type Deferred, deferred } from '../signal.ts';

/**
 * A request is a line with the name of a call and its arguments in hexadecimal. The answer is a
 * line with `+` and the result, or `-` and an error.
 *
 * `peer` borrows a descriptor (pidfd_open, pidfd_getfd) and checks its inode, because the number
 * may belong to another connection by now.
 */
const program = `
$0 = "shoald-system-calls"; $| = 1;
use POSIX ();
sub handle { $_[0] >= 0 && open(my $handle, "<&=", $_[0]) or die "$!\\n"; $handle }
my %calls = (
  mkfifo => sub { POSIX::mkfifo($_, 0600) or die "$!\\n" for @_; "" },
  resize => sub {
    sysopen(my $pipe, $_[0], POSIX::O_RDONLY | POSIX::O_NONBLOCK) or die "$!\\n";
    fcntl($pipe, 1031, $_[1] + 0) or die "$!\\n";
  },
  peer => sub {
    my $process = handle(syscall(434, getppid, 0));
    my $socket = handle(syscall(438, fileno $process, $_[0] + 0, 0));
    (stat $socket)[1] == $_[1] or die "the connection is closed\\n";
    join " ", unpack "iI", getsockopt($socket, 1, 17) // die "$!\\n";
  },
);
while (my $line = <STDIN>) {
  my ($name, @words) = split " ", $line;
  my $result = eval { $calls{$name}->(map { pack "H*", $_ } @words) };
  print defined $result ? "+$result\\n" : "-$@";
}`;

/** The calls do not block, so only a stopped program or a dead disk takes this long. */
const answerMsMax = 30_000;

class Caller {
  hasEnded = false;
  readonly #child: ChildProcess;
  readonly #waiting: Deferred<string>[] = [];
  #text = '';

  constructor() {
    const child = spawn('perl', ['-e', program], { stdio: ['pipe', 'pipe', 'ignore'] });
    this.#child = child;
    child.on('error', ({ message }) => this.#end(message));
    child.on('close', () => this.#end('perl ended'));
    // When no file descriptor is free, `spawn` creates no streams.
    const { stdin, stdout } = this.#child;
    stdin?.on('error', ({ message }) => this.#end(message));
    stdout?.on('data', (data: Buffer) => this.#receive(data.toString()));
    // Only the timer of a call keeps this process alive.
    child.unref();
    for (const stream of [stdin, stdout]) if (stream instanceof Socket) stream.unref();
  }

  ask(line: string): Promise<string> {
    const answer = deferred<string>();
    const timer = systemClock.schedule(answerMsMax, () => this.#end('perl does not answer'));
    this.#waiting.push(answer);
    this.#child.stdin?.write(`${line}\n`);
    return answer.promise.finally(() => timer.cancel());
  }

  #receive(text: string): void {
    const lines = `${this.#text}${text}`.split('\n');
    this.#text = lines.pop() ?? '';
    for (const line of lines) this.#waiting.shift()?.resolve(line);
  }

  #end(reason: string): void {
    this.hasEnded = true;
    this.#child.kill('SIGKILL');
    for (const answer of this.#waiting.splice(0)) answer.resolve(`-${reason}`);
  }
}

let caller: Caller | undefined;

/** Errors: failed_precondition, with `purpose` in its message. */
async function call(
  purpose: string,
  name: string,
  args: readonly (string | number)[],
): Promise<string> {
  if (caller === undefined || caller.hasEnded) caller = new Caller();
  const words = args.map((arg) => Buffer.from(String(arg)).toString('hex'));
  const answer = await caller.ask([name, ...words].join(' '));
  if (answer.startsWith('+')) return answer.slice(1);
  throw new ShoalError('failed_precondition', `cannot ${purpose}: ${answer.slice(1)}`);
}

/** Creates named pipes that only this user can open. */
export async function createFifos(paths: readonly string[]): Promise<void> {
  if (paths.length > 0) await call(`create the pipes ${paths.join(', ')}`, 'mkfifo', paths);
}

/** Sets how much a named pipe holds, for as long as any process has it open. */
export async function resizeFifo(path: string, bytes: number): Promise<void> {
  await call(`resize the pipe ${path}`, 'resize', [path, bytes]);
}

/** The process at the other end of a unix socket, as the kernel recorded it when it connected. */
export async function peerOf(fd: number): Promise<{ readonly pid: number; readonly uid: number }> {
  const answer = await call('identify the client', 'peer', [fd, fstatSync(fd).ino]);
  const [pid, uid] = answer.split(' ');
  return { pid: Number(pid), uid: Number(uid) };
}
