name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  # The parts of infra/test.sh, except `checks`, which checks.yml runs.
  part:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: unit, part: unit }
          - { name: simulator, part: simulator }
          - { name: e2e-1, part: "e2e:1/4" }
          - { name: e2e-2, part: "e2e:2/4" }
          - { name: e2e-3, part: "e2e:3/4" }
          - { name: e2e-4, part: "e2e:4/4" }
          - { name: compatibility, part: compatibility }
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Tests of upgrades build earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/as-root
        with:
          name: ${{ matrix.name }}
          command: infra/test.sh ${{ matrix.part }}

  # The job that branch protection requires. It must run after a failure, too, because GitHub
  # counts a skipped job as passed.
  tests:
    needs: part
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: test "$RESULT" = success
        env:
          RESULT: ${{ needs.part.result }}
