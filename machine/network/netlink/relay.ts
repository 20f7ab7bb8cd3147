/**
 * Node.js can neither open netlink sockets nor enter namespaces. A small Perl program does both for
 * it, and knows nothing about the messages that it passes on.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { type Deferred, deferred } from '#lib/signal';
import { deviceIndex, type Hex, hexOf, namespaceDescriptor } from './wire.ts';

/** setns, unshare, mount and umount2, by architecture. */
const systemCalls: Readonly<Record<string, readonly number[]>> = {
  x64: [308, 272, 165, 166],
  arm64: [268, 97, 40, 39],
};

/** The program is ended after this time without requests. Starting it takes a few milliseconds. */
const idleSecondsMax = 60;

/**
 * A request is a line of operations, which run until one fails. The answer is a line with the number
 * of those that succeeded and the data of the last one.
 *
 * The kernel handles a message while it is sent, so its errors can be read without waiting. Closing
 * a netfilter socket waits until replaced rules are freed, so that happens between bursts. `create`
 * fails while the directory is not a mount point: `ip netns add` makes it one, under a lock.
 */
const program = String.raw`
$0 = "shoald-netlink"; $| = 1;
my ($SETNS, $UNSHARE, $MOUNT, $UMOUNT) = map { $_ + 0 } @ARGV;
my ($NEWNET, $BIND, $SHARED, $DETACH, $CREATE_NEW) = (0x40000000, 0x1000, 0x100000, 2, 0300);
my ($NETLINK, $RAW, $ROUTE, $FILTER, $ERROR, $DONE) = (16, 3, 0, 12, 2, 3);
my ($SNDBUFFORCE, $SIOCGIFINDEX, $DONTWAIT, $EAGAIN) = (32, 0x8933, 0x40, 11);
my (%sockets, @used);
sub text { pack "H*", $_[0] }
sub opened { open(my $file, $_[0], $_[1]) or die; $file }
sub call { my ($number, @args) = @_; syscall($number, @args) == 0 }
sub enter { call($SETNS, fileno $_[0], $NEWNET) or die }
sub silent { !select(my $stdin = chr 1, undef, undef, $_[0]) }
sub netlink { $sockets{$_[0]} //= do { socket(my $new, $NETLINK, $RAW, $_[0]) or die; $new } }
sub exchange {
  my ($socket, $bytes, $answers) = (netlink($_[0]), text($_[1]), "");
  setsockopt($socket, 1, $SNDBUFFORCE, pack "i", length $bytes) if length $bytes > 100_000;
  send($socket, $bytes, 0) // die;
  while (defined recv($socket, my $answer, 65536, $DONTWAIT)) {
    my ($type, $code) = unpack "x4 S x10 i", $answer;
    die if ($type == $ERROR || $type == $DONE) && $code < 0;
    $answers .= $answer;
  }
  $! == $EAGAIN or die;
  $answers;
}
my %operations = (
  enter => sub { enter(opened("<", text $_[0])); "" },
  read => sub { scalar readline opened("<", text $_[0]) },
  write => sub { syswrite(opened(">", text $_[0]), text $_[1]) or die; "" },
  filter => sub { exchange($FILTER, $_[0]) },
  route => sub {
    my ($message, $device, $path) = @_;
    if ($device) {
      ioctl(netlink($ROUTE), $SIOCGIFINDEX, my $request = pack "a40", text $device) or die;
      $message =~ s/${deviceIndex}/unpack "x16 H8", $request/e;
    }
    my $namespace = $path && opened("<", text $path);
    $message =~ s/${namespaceDescriptor}/unpack "H8", pack "i", fileno $namespace/e;
    exchange($ROUTE, $message);
  },
  create => sub {
    my ($path, $before) = (text($_[0]), opened("<", "/proc/self/ns/net"));
    call($MOUNT, "", $path =~ s{/[^/]*$}{}r, "none", $SHARED, 0) or die;
    sysopen(my $file, $path, $CREATE_NEW, 0) or die;
    my $ok = call($UNSHARE, $NEWNET) && call($MOUNT, "/proc/self/ns/net", $path, "none", $BIND, 0);
    enter($before);
    $ok or unlink($path), die;
    "";
  },
  remove => sub { call($UMOUNT, text($_[0]), $DETACH); unlink text $_[0] or die; "" },
);
my ($home, $input) = (opened("<", "/proc/self/ns/net"), "");
enter($home);
print "ready\n";
while (sysread STDIN, $input, 65536, length $input) {
  while ((my $end = index $input, "\n") >= 0) {
    my ($done, $data) = (0, "");
    for my $operation (split " ", substr $input, 0, $end + 1, "") {
      my ($name, @args) = split /,/, $operation;
      $data = eval { $operations{$name}->(@args) } // last;
      $done++;
    }
    enter($home);
    print "$done ", unpack("H*", $data), "\n";
    push @used, $sockets{$FILTER} // ();
    %sockets = ();
    shift @used if @used > 64;
  }
  @used = () if @used && silent(0.1);
  print "idle\n" if silent(${idleSecondsMax});
}`;

/** A request takes milliseconds, unless the kernel's lock for links is much contended. */
const answerMsMax = 30_000;

export type Operation = string;

export const operations = {
  /** Must come first in its request. */
  enter: (path: string): Operation => `enter,${hexOf(path)}`,
  read: (path: string): Operation => `read,${hexOf(path)}`,
  write: (path: string, text: string): Operation => `write,${hexOf(path)},${hexOf(text)}`,
  filter: (messages: Hex): Operation => `filter,${messages}`,
  /** `device` and `namespacePath` fill the placeholders in the message. */
  route: (message: Hex, device = '', namespacePath = ''): Operation =>
    `route,${message},${hexOf(device)},${hexOf(namespacePath)}`,
  createNamespace: (path: string): Operation => `create,${hexOf(path)}`,
  removeNamespace: (path: string): Operation => `remove,${hexOf(path)}`,
} as const;

export interface Answer {
  /** The number of operations that succeeded; 0 if the relay cannot run here. */
  readonly done: number;
  readonly data: Buffer;
}

/** Throws `unavailable` when it is unknown which operations have run. */
export type Relay = (request: readonly Operation[]) => Promise<Answer>;

const nothingDone: Answer = { done: 0, data: Buffer.alloc(0) };

/** Starts its process with the first request, and again after that has ended. */
export function createRelay(clock: Clock): Relay {
  const calls = systemCalls[process.arch];
  let running: RelayProcess | undefined;
  return async (request) => {
    if (calls === undefined) return nothingDone;
    if (running === undefined || running.hasEnded) running = new RelayProcess(calls, clock);
    return running.ask(request.join(' '));
  };
}

class RelayProcess {
  hasEnded = false;
  #isReady = false;
  readonly #clock: Clock;
  readonly #child: ChildProcess | undefined;
  readonly #waiting: Deferred<Answer>[] = [];

  constructor(calls: readonly number[], clock: Clock) {
    this.#clock = clock;
    this.#child = startPerl(calls);
    this.#child?.on('error', () => this.#end('cannot be started'));
    this.#child?.on('close', () => this.#end('has ended'));
    const { stdin, stdout } = this.#child ?? {};
    // When no file descriptor is free, `spawn` creates no streams.
    if (!(stdin instanceof Socket && stdout instanceof Socket)) {
      this.hasEnded = true;
      return;
    }
    stdin.on('error', () => undefined);
    createInterface(stdout)
      .on('line', (line) => this.#receive(line))
      .on('error', () => this.#end('has ended'));
    // Only the timer of a request keeps this process alive.
    for (const handle of [this.#child, stdin, stdout]) handle?.unref();
  }

  ask(line: string): Promise<Answer> {
    if (this.hasEnded) return Promise.resolve(nothingDone);
    const answer = deferred<Answer>();
    const timer = this.#clock.schedule(answerMsMax, () => this.#end('does not answer'));
    this.#waiting.push(answer);
    this.#child?.stdin?.write(`${line}\n`);
    return answer.promise.finally(() => timer.cancel());
  }

  #receive(line: string): void {
    const [done, data = ''] = line.split(' ');
    if (done === 'ready') this.#isReady = true;
    else if (done !== 'idle')
      this.#waiting.shift()?.resolve({ done: Number(done), data: Buffer.from(data, 'hex') });
    // The program does not end by itself, because a request may be on its way.
    else if (this.#waiting.length === 0) this.#end('is idle');
  }

  #end(reason: string): void {
    this.hasEnded = true;
    if (this.#child?.pid !== undefined) this.#child.kill('SIGKILL');
    for (const answer of this.#waiting.splice(0)) {
      if (this.#isReady) answer.reject(new ShoalError('unavailable', `shoald-netlink ${reason}`));
      else answer.resolve(nothingDone);
    }
  }
}

/** In its own session, the program gets no signals of the daemon. It ends with its input. */
function startPerl(calls: readonly number[]): ChildProcess | undefined {
  try {
    return spawn('perl', ['-C0', '-e', program, ...calls.map(String)], {
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
      cwd: '/',
    });
  } catch {
    // Without memory, `spawn` throws. The programs that run instead report that.
    return undefined;
  }
}
