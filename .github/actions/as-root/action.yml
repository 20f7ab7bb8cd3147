name: Test as root
description: Runs tests that need root, and keeps the logs of their daemons if they fail.
inputs:
  name:
    description: Names the logs
    required: true
  command:
    description: A program and its arguments, without quotes
    required: true
runs:
  using: composite
  steps:
    - uses: ./.github/actions/setup
    - run: sudo env "PATH=$PATH" $COMMAND
      shell: bash
      env:
        COMMAND: ${{ inputs.command }}
    - if: failure()
      run: sudo chmod --recursive a+rX /tmp/shoal-e2e-logs || true
      shell: bash
    - if: failure()
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: logs-${{ inputs.name }}-${{ github.run_attempt }}
        path: /tmp/shoal-e2e-logs
        if-no-files-found: ignore
        retention-days: 14
