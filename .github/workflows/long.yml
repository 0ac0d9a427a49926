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
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065 # v5.6.0
        with:
          python-version: "3.13"
      - run: make setup PYTHON=python
      - run: make conformance-data
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends redis-server etcd-server
      - run: make test-long JOBS=4
        env:
          ECOS_CONFORMANCE_DATA: ${{ github.workspace }}/.conformance
          REDIS_SERVER: redis-server
          ETCD: etcd
      - run: make test-redis CONDA="$CONDA/bin/conda"
