name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      SCRIPT: ${{ contains(fromJSON('["schedule", "workflow_dispatch"]'), github.event_name) && '.ci/long' || '.ci/run' }}
    # The script installs Debian's packages, and creates network namespaces and containers.
    container:
      image: debian:12
      options: --privileged
    steps:
      - name: Install what the actions need
        run: apt-get update && apt-get install -y bzip2 ca-certificates git maven
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the compatibility checks build the released commit
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@v2
      - name: Run the checks
        run: |
          git config --global --add safe.directory "$PWD"
          bash "$SCRIPT"
      - name: Keep the reports of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            target/ci-logs
            target/ci-reports
