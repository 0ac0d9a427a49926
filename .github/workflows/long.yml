# All tests, with every seed, fault and crash that the workflow `ci` leaves out.
name: long

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: long

jobs:
  test-long:
    # A private repository pays in minutes. Once a free account's are used up, CI stops in all its private repositories.
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public'
    runs-on: ubuntu-24.04 # The image of 26.04 has no conda.
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part:
          [
            simulation-1, replica-1, replica-2, properties-1, properties-2, processes-1, processes-2, groups-1, groups-2,
            merges-1, merges-2, merges-3, pins-1, pins-2, pins-3, settings-1, talk-1, github-1, github-2, windows-1, action-1,
            rest-1, rest-2, rest-3, rest-4, rest-5, rest-6, rest-7, rest-8,
          ]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # a test installs ecos from this clone
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          # The last is the default. CrewAI takes the first.
          python-version: |
            3.13
            3.15
      - run: make setup PYTHON=python
      - run: make conformance-data
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends redis-server etcd-server
      - run: |
          sudo apt-get install --yes --no-install-recommends bubblewrap
          sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
          echo "$CONDA/condabin" >> "$GITHUB_PATH"
        if: startsWith(matrix.part, 'rest-') || matrix.part == 'action-1'
      - run: make test-long PARTS=${{ matrix.part }} JOBS=4
        env:
          ECOS_CONFORMANCE_DATA: ${{ github.workspace }}/.conformance
          REDIS_SERVER: redis-server
          ETCD: etcd
      - run: make test-redis CONDA="$CONDA/bin/conda"
        if: matrix.part == 'groups-1'
