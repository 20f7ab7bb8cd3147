# docs/internals/releasing.md lists the settings. A step whose setting is absent prints a notice.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

# Two releases must not write the apt repository at once.
concurrency: release

jobs:
  tests:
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
          name: tests
          command: infra/test.sh

  # Runs the code of dependencies, and therefore has no secrets.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - run: infra/release.sh --repository "$URL" --source-url "$URL/blob/$GITHUB_REF_NAME" "$RUNNER_TEMP/release"
        env:
          URL: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: ${{ runner.temp }}/release
          overwrite: true

  publish:
    needs: [tests, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: release
    permissions:
      contents: write
      # For trusted publishing on npm.
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - run: sudo apt-get update && sudo apt-get install --yes apt-utils gnupg gpgv rclone
      - run: infra/release/publish.sh sign release
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SHOAL_KEY_PASSPHRASE: ${{ secrets.SIGNING_KEY_PASSPHRASE }}
      - run: infra/release/publish.sh apt release
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SHOAL_KEY_PASSPHRASE: ${{ secrets.SIGNING_KEY_PASSPHRASE }}
          APT_DESTINATION: ${{ vars.APT_DESTINATION }}
          APT_RCLONE_CONFIG: ${{ secrets.APT_RCLONE_CONFIG }}
          APT_URL: ${{ vars.APT_URL }}
      - run: infra/release/publish.sh github release
        env:
          APT_URL: ${{ vars.APT_URL }}
          GH_TOKEN: ${{ github.token }}
      - run: infra/release/publish.sh npm release
        env:
          NPM_PUBLISH: ${{ vars.NPM_PUBLISH }}
