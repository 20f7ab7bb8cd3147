/** The factors between units of time. */

export const nsPerUs = 1_000;
export const nsPerMs = 1_000_000;
export const nsPerSecond = 1_000_000_000;
export const usPerMs = 1_000;
export const usPerSecond = 1_000_000;
export const msPerSecond = 1_000;
/** Docker counts CPUs in the nanoseconds that they give in each second. */
export const nanosPerCpu = nsPerSecond;
