# shellcheck shell=sh
# shellcheck disable=SC2034 # used by the scripts that source this file
# Settings of Node.js for shoald and shoal.

# A small young generation and few malloc arenas save 30 MB of about 100 MB, without a measurable
# loss of throughput.
NODE_MEMORY_FLAG=--max-semi-space-size=4
MALLOC_ARENAS=2
# Disk and TLS work share these threads; with the default of four, slow fsyncs delay everything
# else.
NODE_THREADS=8

# Prints the flags that let the node $1 optimize the code of shoald later. shoald runs much code a
# few times each, and by default compiling it takes up to a quarter of the processor time in which
# shoald starts a container. node refuses unknown flags, so only measured releases get any.
compiler_flags() {
  case $("$1" --version) in
    v20.*) echo --interrupt-budget=2000000 ;;
    v24.*) echo --invocation-count-for-maglev=4000 --invocation-count-for-turbofan=30000 ;;
  esac
}
