# shellcheck shell=sh
# shellcheck disable=SC2034 # used by the scripts that source this file
# Settings of Node.js for shoald and shoal.

# A small young generation and few malloc arenas save 30 MB of about 100 MB, without a measurable
# loss of throughput.
NODE_MEMORY_FLAG=--max-semi-space-size=4
MALLOC_ARENAS=2
# Files and name lookups share these threads. A disk that hangs holds one for each writer, and must
# leave some for the network and the proxy. See lib/disk/limit-writes.ts.
NODE_THREADS=32
