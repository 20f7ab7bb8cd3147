/** Reads a terminal whose master side another process holds, and which cannot be opened again. */

/**
 * Borrows the descriptor (pidfd_open, pidfd_getfd) and copies it to a command until the terminal
 * closes. The owner has made it non-blocking. All borrowers share one open file, so the lock that
 * keeps out a second copy is on another file.
 */
const program = `
$0 = "shoal-terminal";
my ($pid, $fd, $lock, @command) = @ARGV;
open(LOCK, "<", $lock) && flock(LOCK, 6) or exit;
open(IN, "<&=", syscall(438, syscall(434, $pid + 0, 0), $fd + 0, 0)) or exit 1;
open(OUT, "|-", @command) or exit 1;
vec(my $wanted, fileno IN, 1) = 1;
for (;;) {
  select(my $ready = $wanted, undef, undef, undef);
  my $count = sysread(IN, my $data, 65536);
  $count ? syswrite(OUT, $data) : !defined $count && $! == 11 || last;
}`;

export interface HeldTerminal {
  readonly pid: number;
  readonly fd: number;
}

/** A command line that runs `command` with the terminal's output as its input. */
export function readingTerminal(
  { pid, fd }: HeldTerminal,
  lockPath: string,
  command: readonly string[],
): string[] {
  return ['perl', '-e', program, String(pid), String(fd), lockPath, ...command];
}
