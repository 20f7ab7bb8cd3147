;; Prints its variables, and copies the secret "name" to the file /data/name.
(module
  (import "wasi_snapshot_preview1" "environ_sizes_get"
    (func $environ_sizes_get (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "environ_get" (func $environ_get (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "path_open"
    (func $path_open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_read" (func $fd_read (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $fd_write (param i32 i32 i32 i32) (result i32)))

  ;; 0: the address and the size of the buffer. 8: a result. 256: pointers. 65536: the buffer.
  (memory (export "memory") 2)
  (data (i32.const 0) "\00\00\01\00")
  (data (i32.const 16) "run/secrets/name")
  (data (i32.const 48) "data/name")

  ;; A trap fails the task. An exit code would be lost.
  (func $must (param $errno i32)
    (if (local.get $errno) (then unreachable)))

  ;; Descriptor 3 is the container's root directory.
  (func $open (param $path i32) (param $length i32) (param $flags i32) (param $rights i64) (result i32)
    (call $must
      (call $path_open (i32.const 3) (i32.const 0) (local.get $path) (local.get $length)
        (local.get $flags) (local.get $rights) (i64.const 0) (i32.const 0) (i32.const 8)))
    (i32.load (i32.const 8)))

  (func $write (param $fd i32)
    (call $must (call $fd_write (local.get $fd) (i32.const 0) (i32.const 1) (i32.const 8))))

  (func $print_variables (local $at i32)
    (call $must (call $environ_sizes_get (i32.const 8) (i32.const 4)))
    (call $must (call $environ_get (i32.const 256) (i32.const 65536)))
    ;; Each variable ends with a zero byte, which becomes a line feed.
    (loop $next
      (if (i32.eqz (i32.load8_u offset=65536 (local.get $at)))
        (then (i32.store8 offset=65536 (local.get $at) (i32.const 10))))
      (local.set $at (i32.add (local.get $at) (i32.const 1)))
      (br_if $next (i32.lt_u (local.get $at) (i32.load (i32.const 4)))))
    (call $write (i32.const 1)))

  (func (export "_start")
    (call $print_variables)
    (i32.store (i32.const 4) (i32.const 65536))
    ;; The right 2 is to read, and 64 to write. The flags 9 create and truncate.
    (call $must
      (call $fd_read (call $open (i32.const 16) (i32.const 16) (i32.const 0) (i64.const 2))
        (i32.const 0) (i32.const 1) (i32.const 4)))
    (call $write (call $open (i32.const 48) (i32.const 9) (i32.const 9) (i64.const 64)))))
