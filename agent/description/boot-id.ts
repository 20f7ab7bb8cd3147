/** Names the present boot of this machine. A copy of its disk that boots elsewhere gets another. */

/** Field 22 of /proc/PID/stat, counted from the one after the program's name. */
const startTimeIndex = 19;

/** Empty if the kernel does not say. */
export function bootIdOf(readKernelFile: (path: string) => string): string {
  const kernelId = readKernelFile('/proc/sys/kernel/random/boot_id').trim();
  if (kernelId === '') return '';
  // Machines that are containers share a kernel, but each has its own first process.
  const stat = readKernelFile('/proc/1/stat');
  return `${kernelId}/${stat.slice(stat.lastIndexOf(')') + 2).split(' ')[startTimeIndex] ?? ''}`;
}
