name: Set up
description: Installs Node.js, and micromamba for the programs that come from conda-forge.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      with:
        # The oldest that Shoal supports. infra/test.sh also tries the newest.
        node-version: 26
        package-manager-cache: false
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
        generate-run-shell: false
        post-cleanup: none
