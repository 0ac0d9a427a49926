# The quick and the slow tests of `.ci/run`.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          # The last is the default. CrewAI takes the first.
          python-version: |
            3.13
            3.15
      - run: make setup PYTHON=python
      - run: make conformance-data
      - run: sudo apt-get update && sudo apt-get install --yes --no-install-recommends redis-server etcd-server
      - run: make test test-slow
        env:
          ECOS_CONFORMANCE_DATA: ${{ github.workspace }}/.conformance
          REDIS_SERVER: redis-server
          ETCD: etcd

  # What a user of one machine does, installed as the README says. `make test-windows` runs the same under Wine.
  systems:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      # The runners come with git, Node and npm. The lock has the version of uv.
      - run: python -m pip install "$(grep -o '^uv==[0-9.]*' requirements/base.txt)"
        shell: bash
      - run: python tests/systems/run.py

  # Built and started as docs/reference/running.md#run-it-as-a-service says; GitHub is not there, and ecos serves all the same.
  container:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: docker build --file Containerfile --tag ecos .
      - run: docker run --rm ecos demo --once --story first
      - run: |
          key="$(openssl genrsa 2048)"
          docker run --detach --name ecos --publish 127.0.0.1:8000:8000 --env ECOS_PRIVATE_KEY="$key" \
            --env ECOS_APP_ID=1 --env ECOS_WEBHOOK_SECRET=test --env ECOS_GITHUB_API_URL=http://127.0.0.1:9/api ecos
          trap 'docker logs ecos' EXIT
          curl --fail --silent --show-error --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:8000/livez
          docker stop ecos
          test "$(docker inspect --format '{{.State.ExitCode}}' ecos)" = 0
      - name: Start the server of compose.yaml, and then its group
        run: |
          printf 'ECOS_PRIVATE_KEY="%s"\n' "$(openssl genrsa 2048)" > .env
          printf '%s\n' ECOS_APP_ID=1 ECOS_WEBHOOK_SECRET=test ECOS_GITHUB_API_URL=http://127.0.0.1:9/api >> .env
          trap 'docker compose --profile "*" logs' EXIT
          docker compose up --detach
          curl --fail --silent --show-error --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:8000/livez
          docker compose exec -T --env HOME=/tmp --env CREWAI_DISABLE_TELEMETRY=true --workdir /tmp ecos \
            /opt/ecos/share/ecos-crewai/bin/python -c 'import crewai'
          docker compose down
          docker compose --profile group up --detach
          timeout 180 sh -c 'until docker compose --profile group exec -T c ecos group status; do sleep 2; done'
