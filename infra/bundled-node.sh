# shellcheck shell=bash
# shellcheck disable=SC2034 # used by the scripts that source this file
# The Node.js that the Debian package includes and the benchmarks run on.

# A release with long-term support. It comes from the npm package node-linux-ARCH, which contains
# the program itself and downloads nothing when it is installed.
BUNDLED_NODE=24.24.0
