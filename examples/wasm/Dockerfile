FROM scratch
COPY greet.wasm /
ENTRYPOINT ["/greet.wasm"]
