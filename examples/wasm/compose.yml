# A WebAssembly job with a variable, a secret and a volume. It runs on a node that has crun with
# WasmEdge (docs/guides/runtimes.md). wat2wasm is in the package wabt.
#
#   wat2wasm greet.wat
#   echo world | shoal secret create wasm_name -
#   shoal stack deploy --build --detach -c compose.yml wasm
#   shoal service logs --follow wasm_greet
#
# Without --detach the deployment ends with an error, because crun does not report whether a module
# has succeeded.

services:
  greet:
    image: greet:latest
    build: .
    platform: wasip1/wasm
    # Debian's crun with WasmEdge is too old for user namespaces, so this overrides the swarm's default.
    userns_mode: host
    environment:
      GREETING: hello
    secrets: [name]
    volumes: [data:/data]
    deploy:
      mode: replicated-job

secrets:
  name:
    name: wasm_name
    external: true

volumes:
  data:
