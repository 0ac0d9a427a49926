# What it does and needs: docs/reference/checks.md#without-the-app
name: ecos check
description: Says what a pull request depends on, and can fail while that is open. It needs no ecos App.
inputs:
  level:
    description: observe, advise or gate. Without it, the settings in .github/ecos.yml and ecosystem.yml decide.
    default: ""
  pull-request:
    description: OWNER/REPO#12. Without it, the pull request of the event.
    default: ""
  token:
    description: Reads the pull request and what it depends on. Other private repositories need a token of your own.
    default: ${{ github.token }}
  ecosystem:
    description: Path of a server's ecosystem.yml. Its `trust` says which private repositories may be named.
    default: ""
runs:
  using: composite
  steps:
    - id: python
      uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
      with:
        python-version: "3.15"
        update-environment: false
    # The version of ecos, and of all that it needs, is that of this action.
    - id: install
      shell: bash
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
        SOURCE: ${{ github.action_path }}/../../..
      run: |
        "$PYTHON" -m venv "$RUNNER_TEMP/ecos"
        install() { "$RUNNER_TEMP/ecos/bin/python" -m pip install --quiet --disable-pip-version-check --no-deps "$@"; }
        install --require-hashes --only-binary :all: -r "$SOURCE/requirements/base.txt"
        awk '/^[a-z]/ { wanted = /^flit-core==/ } wanted' "$SOURCE/requirements/dev.txt" > "$RUNNER_TEMP/ecos/build.txt"
        install --require-hashes --only-binary :all: -r "$RUNNER_TEMP/ecos/build.txt"
        install --no-build-isolation --no-index "$SOURCE"
    # What the pull request changes is compared with the first parent of the merge that GitHub makes to test it.
    - id: files
      uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      with:
        path: .ecos
        fetch-depth: 2
        persist-credentials: false
        sparse-checkout-cone-mode: false
        sparse-checkout: |
          /.github/ecos.yml
          /ecosystem.yml
    - id: check
      shell: bash
      env:
        GITHUB_TOKEN: ${{ inputs.token }}
        ECOS_ECOSYSTEM: ${{ inputs.ecosystem }}
        LEVEL: ${{ inputs.level }}
        PULL: ${{ inputs.pull-request }}
        ACTION: ${{ github.action_path }}
      run: |
        ecos="$RUNNER_TEMP/ecos/bin/ecos"
        failed=0
        check_file() { # kind, path
          if [ -f ".ecos/$2" ] && ! git -C .ecos diff --quiet HEAD^ HEAD -- "$2"; then
            "$ecos" config check --kind "$1" --repository "$GITHUB_REPOSITORY" ".ecos/$2" || failed=1
          fi
        }
        # Lines with mistakes become annotations. They quote the file, and nothing in it may command the runner.
        echo "::add-matcher::$ACTION/mistakes.json"
        stop="$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')"
        echo "::stop-commands::$stop"
        check_file repository .github/ecos.yml
        if [ "${GITHUB_REPOSITORY#*/}" = .github ]; then check_file owner ecosystem.yml; fi
        echo "::$stop::"
        echo "::remove-matcher owner=ecos::"
        "$ecos" check ${LEVEL:+--level "$LEVEL"} ${PULL:+"$PULL"} || failed=1
        exit "$failed"
