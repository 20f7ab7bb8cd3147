name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      date:
        description: Repeat the seeds of this day (YYYY-MM-DD)

permissions:
  contents: read

jobs:
  tests:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          # Together they are infra/test.sh --full.
          - name: full
            command: infra/test.sh --full checks unit simulator e2e compatibility debian-testing readme
          - name: apps
            command: infra/test.sh --full stories
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests of upgrades build earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/as-root
        with:
          name: ${{ matrix.name }}
          command: ${{ matrix.command }}

  # Ubuntu's kernel and its AppArmor profiles label containers differently from Debian's.
  apparmor:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # Shoal keeps the profile of a running Engine.
      - run: sudo systemctl stop docker.socket docker.service
      - run: sudo sysctl --write kernel.apparmor_restrict_unprivileged_unconfined=1
      - uses: ./.github/actions/as-root
        with:
          name: apparmor
          command: test/e2e/systems/apparmor.sh

  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The test of a release tags an earlier commit.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - run: npm ci
      - run: infra/seeds.sh "$DATE"
        env:
          DATE: ${{ inputs.date }}

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: npm ci
      - run: npm run audit
      - run: infra/release/check-node.sh signed
        if: ${{ !cancelled() }}
      - run: infra/release/check-node.sh newest
        if: ${{ !cancelled() }}
