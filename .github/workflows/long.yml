# All tests, with every seed, fault and crash that `make test` leaves out.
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
    runs-on: ubuntu-latest
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: [simulation, replica, properties, processes, groups, merges, windows, rest]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # a test installs ecos from this clone
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.13"
      - run: make setup PYTHON=python
      - run: make conformance-data
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends redis-server etcd-server
      - run: |
          sudo apt-get install --yes --no-install-recommends wine wine64 gcc-mingw-w64-x86-64-win32
          echo "$CONDA/condabin" >> "$GITHUB_PATH"
        if: matrix.part == 'windows'
      - run: |
          sudo apt-get install --yes --no-install-recommends bubblewrap
          sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
          echo "$CONDA/condabin" >> "$GITHUB_PATH"
        if: matrix.part == 'rest'
      - run: make test-long PARTS=${{ matrix.part }} JOBS=4
        env:
          ECOS_CONFORMANCE_DATA: ${{ github.workspace }}/.conformance
          REDIS_SERVER: redis-server
          ETCD: etcd
      - run: make test-redis CONDA="$CONDA/bin/conda"
        if: matrix.part == 'groups'
