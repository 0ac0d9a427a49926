# Plays the tutorial on GitHub, in two private repositories: see docs/try.md#try-ecos-on-github.
# The secret TRIAL_TOKEN is a person's fine-grained token for only these two. GITHUB_TOKEN cannot reach them.
name: trial

on:
  workflow_dispatch:
    inputs:
      library:
        description: The first repository, such as acme/ecos-trial-core
        required: true
      program:
        description: The second repository, such as acme/ecos-trial-app
        required: true

permissions:
  contents: read

concurrency: trial

jobs:
  trial:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - run: make .venv/.demo PYTHON=python
      - name: Play the trial
        run: |
          : "${GH_TOKEN:?Add the secret TRIAL_TOKEN to this repository}"
          .venv/bin/ecos doctor --yes --trial "$LIBRARY" "$PROGRAM"
        env:
          GH_TOKEN: ${{ secrets.TRIAL_TOKEN }}
          ECOS_GITHUB_API_URL: ${{ github.api_url }}
          LIBRARY: ${{ inputs.library }}
          PROGRAM: ${{ inputs.program }}
      - name: Show the requests that failed
        if: ${{ !cancelled() && hashFiles('ecos-trial-*.json') != '' }}
        run: cat ecos-trial-*.json
