# The public repositories for the benchmarks of docs/dev/benchmarks.md that take some. No program reads this.

# From an index of public repositories by file: the first with different owners and at most 500 files that need only
# PyPI and npm. Six each have or had CLAUDE.md, AGENTS.md, .cursorrules and .kilocode/mcp.json, and one each has
# poetry.lock, uv.lock, tox.ini, yarn.lock, bun.lock and .pre-commit-config.yaml.
#
# patches/NAME/harmless.patch adds a comment and a line in the README. break.patch has a wrong value that a test
# checks, or else a wrong name, path or syntax. Each command had five minutes, on Linux with Node 22 and Hugo 0.162.
# A --wrapper turned off install scripts and the checks' network, reused node_modules, and left out PyTorch.
real-repositories:
  - darkyy92/pokemon-type-chart@50a8bb1
  - darkyzowo/machina@6a275e8
  - darkzerox/Darkxee-Poe2Filter@ffef5b3
  - darlanOpens/Transforme-Atendimento-em-Crescimento@85871ef
  - darland6/trader-tracker@cbd634c
  - darlanleite/ovelhinha@51e3bbf
  - ChristopheAI/Codex@0a28409
  - ChristophOtto/0g-project-template@da84afb
  - ChristophP/timekeeper@8e31191
  - ChristophRettinger/MA01.ChromeTabExtension@34d6e37
  - Christophe1997/agent-extentions@733049d
  - 007-jadid/solid-cms-starter@90a78af
  - 00app/00-ULM@9492da5
  - 0113bernoyoun/claude-auto-worker@ba6623e
  - 01builders/binary.builders@b20c4de
  - 01dashmike/Parent-Helper-5@c1402d1
  - 024fuko-blip/my-health-app@9b4042e
  - 01esyaLebedeva/tsx_viewer@3bc9f79
  - 0xlynett/piercer@bffa944
  - 1personazh1/1personazh1.github.io@2da6ffe
  - 3C0D/copy-new@8257822
  - 3aemon-alt/agent-cowork@7f3ae6d
  - 8000tank/deepseek-quickstart@2ea1770
  - 0-MrDeer-0/data_analysis_system@d2912a1
  - beabzk/ethioqen@addfbbb
  - 001AM/llmstackwatch-python@a6ad97a
  - 0-ALIK/checkin-tracker-api@5afcec4
  - ColeDeanShepherd/Nexodo@272ec3a
  - allenporter/flux-local@fd493cf

# With Go 1.26, and with pytest 9.2, freezegun and coverage. prepare.sh takes the place of an installation.
earlier-tests:
  spf13/pflag@7ef35c6: |
    python -m benchmarks earlier-tests pflag --changing '*.go' --test 'go test -vet=off ./...' \
      --setup "sh -c 'test -f go.mod || go mod init github.com/spf13/pflag'"
  python-humanize/humanize@3c577d7: |
    python -m benchmarks earlier-tests humanize --changing '*.py' --setup "sh $PWD/prepare.sh" \
      --test 'python -m pytest -q -o pythonpath=src --tb=line --ignore tests/test_benchmarks.py'
  prepare.sh: |
    echo '__version__ = "0"' > src/humanize/_version.py
    mkdir src/humanize-0.dist-info
    printf 'Name: humanize\nVersion: 0\n' > src/humanize-0.dist-info/METADATA
    bash scripts/generate-translation-binaries.sh || true

# The list was fixed before any result. Pass it row by row: the first of each row was used for tuning.
# The histories were read from snapshots of different ages, so fresh clones give other figures.
forecast:
  - [axios/axios, caddyserver/caddy]
  - [clap-rs/clap, encode/httpx]
  - [fastify/fastify, gin-gonic/gin]
  - [libuv/libuv, pallets/flask]
  - [preactjs/preact, prometheus/client_golang]
  - [psf/black, puma/puma]
  - [pytest-dev/pytest, python-attrs/attrs]
  - [python-poetry/poetry, python-trio/trio]
  - [scrapy/scrapy, spf13/cobra]
  - [tokio-rs/axum, tokio-rs/tokio]

# Chosen by their kind before ecos ran on any.
file-history:
  obsidianmd/obsidian-help@fa179e91: "vaults, one for each language"
  docsifyjs/docsify@c8f93ff3: "a docsify site"
  gohugoio/hugoDocs@1c613349f: "a Hugo site"
  argoproj/argo-helm@af0a9310: "Helm charts"
  wshobson/agents@367cb6a: "files for coding agents"
  pester/Pester@ec8ca45b: "PowerShell"
