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
  # A change gets one job. The nightly checks take too long for that, so each of their stages gets its own.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      scripts: ${{ steps.list.outputs.scripts }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        shell: bash
        run: |
          case $GITHUB_EVENT_NAME in
            schedule | workflow_dispatch) scripts=$(bash .ci/long --list | jq -Rnc '[".ci/long " + inputs]') ;;
            *) scripts='[".ci/run"]' ;;
          esac
          echo "scripts=$scripts" >>"$GITHUB_OUTPUT"

  ci:
    needs: plan
    name: ${{ matrix.script }}
    strategy:
      fail-fast: false
      matrix:
        script: ${{ fromJSON(needs.plan.outputs.scripts) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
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
          bash ${{ matrix.script }}
      - name: Keep the reports of a failed run
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            target/ci-logs
            target/ci-reports
