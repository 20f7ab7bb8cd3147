cdiVersion: 0.7.0
kind: nvidia.com/gpu
devices:
  - name: 0
    containerEdits:
      deviceNodes:
        - path: /dev/gpu0
          hostPath: /dev/zero
          permissions: r
  - name: "1"
    containerEdits:
      deviceNodes:
        - path: /dev/gpu1
          type: c
          major: 195
          minor: 1
          fileMode: 0660
containerEdits:
  env:
    - A=driver
  additionalGids: [0, 44]
  mounts:
    - hostPath: /usr/lib/libgpu.so
      containerPath: /lib/libgpu.so
      options: [ro, bind]
  hooks:
    - hookName: createContainer
      path: /usr/bin/gpu-hook
