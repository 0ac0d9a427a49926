# Everything a newcomer runs. Needs Python 3.11, 3.12 or 3.13, make and git; all else goes to .venv and .venv-crew.

VENV := .venv
BIN := $(VENV)/bin
CREW := .venv-crew
PYTHON ?=
# Many tests wait for processes and sockets, so three test processes suit two cores.
JOBS ?= 3
CHECKED := bot
CONFORMANCE := .conformance/github
PEERS := .peers
CLIENTS := .clients
REDIS := .redis
FUZZ := .fuzz
WINDOWS := .windows
SECONDS ?= 600
READERS ?= links commands plans papers configuration updates
CONDA := $(shell command -v micromamba || command -v mamba || command -v conda)
# Each process begins with its own part of the files, in order, so that what a folder's tests share is made once.
PYTEST := $(BIN)/pytest -q -n $(JOBS) --dist worksteal

export PIP_DISABLE_PIP_VERSION_CHECK := 1
# Tests start many processes; each would compile anew what Python may not keep.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help setup demo test types pytest test-long test-faults test-sessions test-browser test-agents test-windows test-redis redis etcd links matching related references fuzz reach clients llama bench-peers conformance-data lock clean
.DELETE_ON_ERROR:

help: ## print this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo 'PYTHON=python3.12 make setup chooses the interpreter; JOBS=4 make test the number of test processes.'

setup: $(VENV)/.installed $(CREW)/.locked ## make .venv and .venv-crew (the other targets call it themselves)
ifneq ($(PYTHON),)
	@[ "$$($(BIN)/python --version)" = "$$("$(PYTHON)" --version)" ] || { \
	  echo "$(VENV) is $$($(BIN)/python --version), not $(PYTHON): make clean first" >&2; exit 1; }
endif

# The first of these that is 3.11–3.13 and can make environments; PYTHON=… is taken at its word or refused.
$(BIN)/python:
	@suits='import sys, venv, ensurepip; sys.exit(not (3, 11) <= sys.version_info[:2] <= (3, 13))'; \
	for python in $(or $(PYTHON),$(PREFERRED_PYTHON) python3 python3.13 python3.12 python3.11); do \
	  if "$$python" -c "$$suits" >/dev/null 2>&1; then \
	    echo "Making $(VENV) with $$("$$python" --version) ($$python)"; \
	    exec "$$python" -m venv --clear $(VENV); \
	  fi; \
	  echo "$$python will not do: $$("$$python" --version 2>&1 | head -n 1)" >&2; \
	done; \
	echo "ecos needs Python 3.11, 3.12 or 3.13 with its venv module (Debian: python3-venv);" \
	  "name one with PYTHON=/path/to/python3.12 make setup" >&2; \
	exit 1

# The locks are complete, so nothing is resolved (old pips stumble over hashes with extras), and pip checks afterwards.
# Python compiles what it imports; compiling all of githubkit beforehand would take longer than the download.
LOCKED := --quiet --no-deps --require-hashes --only-binary :all:
UV := $(VENV)/uv/bin/uv

# pip would take minutes for what uv does in seconds. CrewAI depends on uv, so its lock has the version and the hashes.
$(UV): requirements/crew.txt | $(BIN)/python
	@awk '/^[a-z]/ { wanted = /^uv==/ } wanted' $< > $(VENV)/uv.txt
	@$(BIN)/python -m pip install --upgrade --target $(VENV)/uv $(LOCKED) -r $(VENV)/uv.txt
	@touch $@

# If uv fails, for example because only pip is told of a mirror, pip installs.
define INSTALL
@$(UV) pip install --python $(@D)/bin/python --system-certs $(LOCKED) -r $< || \
  $(BIN)/python -m pip --python $(@D)/bin/python install --no-compile $(LOCKED) -r $<
@$(BIN)/python -m pip --python $(@D)/bin/python check --quiet
@touch $@
endef

$(VENV)/.locked: requirements/dev.txt | $(UV)
	@echo "Installing $$(grep -c == $<) locked packages"
	$(INSTALL)

$(VENV)/.installed: pyproject.toml $(VENV)/.locked
	@$(BIN)/python -m pip install --quiet --no-deps --no-build-isolation --no-index --editable .
	@touch $@

# What crews run in: CrewAI asks for older libraries than ecos needs to, and four times as many.
$(CREW)/.locked: requirements/crew.txt | $(UV)
	@echo "Installing $$(grep -c == $<) locked packages for crews"
	@$(BIN)/python -m venv --clear --without-pip $(CREW)
	$(INSTALL)

demo: setup ## try ecos on a simulated GitHub
	@$(BIN)/ecos demo

test: setup ## everything that must hold: lint, format, types, layers, tests
	@echo '· ruff check: every rule, each exception with its reason (ruff.toml)'
	@$(BIN)/ruff check --quiet .
	@echo '· ruff format: one layout'
	@$(BIN)/ruff format --quiet --check . || { echo 'run: $(BIN)/ruff format .' >&2; exit 1; }
	@echo '· lint-imports: packages import only those below them (.importlinter)'
	@$(BIN)/lint-imports --no-logo
	@$(TRY_SERVERS)
	@echo '· mypy --strict: $(CHECKED); at the same time pytest: $(JOBS) processes'
	@$(MAKE) --no-print-directory --jobs 2 types pytest

# At a low priority, it uses the time in which tests wait for processes and sockets.
types: setup ## only check the types
	@nice -n 15 $(BIN)/mypy --strict $(CHECKED)

pytest: setup ## only run the tests
	@MAKEFLAGS= $(PYTEST)

# The folders of tests/ in each part. `rest` has all that no other part has.
LONG_PARTS := simulation replica properties processes groups merges windows rest
FOLDERS.simulation := lab/simulation consensus
FOLDERS.replica := replica orchestrator promises
FOLDERS.properties := properties work record state text fuzz
FOLDERS.processes := end_to_end cli
FOLDERS.groups := faults cluster log api messaging features/sessions
FOLDERS.merges := runner/mornings
PATHS = $(addprefix tests/,$(FOLDERS.$(1)))
REST = $(addprefix --ignore=,$(foreach part,$(LONG_PARTS),$(call PATHS,$(part))))
PARTS ?= $(LONG_PARTS)

test-long: setup clients ## all tests, with the seeds, faults and crashes that make test leaves out; PARTS=replica for one part
	$(if $(filter-out $(LONG_PARTS),$(PARTS)),$(error PARTS must be among: $(LONG_PARTS)))
	@$(TRY_SERVERS)
	@$(if $(filter rest,$(PARTS)),$(MAKE) --silent llama || true)
	@$(MAKE) --no-print-directory --keep-going --jobs 1 $(addprefix long-,$(PARTS))

long-%:
	@echo '· $*'
	@MAKEFLAGS= ECOS_LONG=1 $(PYTEST) $(or $(call PATHS,$*),$(REST))

long-windows: test-windows ;

# The tests run under Wine too, as the workflow runs them on Windows. Wine needs pipes for input and output.
WINE = true | env -u PYTHONPATH $(WINDOWS)/wine $(WINDOWS)/venv/Scripts/python.exe

test-windows: SHELL := bash -o pipefail
test-windows: setup $(WINDOWS)/.locked ## the installed wheel with Python for Windows (needs Wine, MinGW, and micromamba or conda)
	@$(BIN)/mypy --strict --platform win32 --cache-dir .mypy_cache/windows bot
	@$(BIN)/python -m pip wheel --quiet --no-build-isolation --no-deps --no-index --wheel-dir $(WINDOWS) .
	@$(WINE) -m pip install --quiet --no-deps --no-index --no-compile --force-reinstall --find-links $(WINDOWS) ecos 2>&1 | cat
	@(trap '$(WINDOWS)/wine wineboot --kill' EXIT; $(WINE) -m pytest -q --confcutdir tests/systems tests/systems) 2>&1 | cat

$(WINDOWS)/.locked: requirements/dev.txt requirements/crew.txt tests/systems/wine.sh | $(UV)
	@tests/systems/wine.sh $(WINDOWS) "$(CONDA)" $(UV)
	@touch $@

test-faults: setup ## groups of processes under kills, freezes, bad disks and cut links; SEED=2 for other faults
	@$(MAKE) --silent etcd || true
	ECOS_LONG=1 $(PYTEST) tests/faults

test-sessions: setup clients ## Yjs clients edit a session while replicas are cut off and killed (needs npm); SEED=2 for other faults
	ECOS_LONG=1 $(PYTEST) tests/features/sessions/test_under_faults.py

test-browser: setup $(CLIENTS)/browser/.installed ## the demo and its dashboard in Chromium (needs npm); PICTURES=docs writes the pictures
	ECOS_LONG=1 CHROMIUM="$${CHROMIUM:-chromium}" $(BIN)/pytest -q tests/dashboard/test_*browser.py tests/end_to_end/up/test_by_clicks.py

$(CLIENTS)/browser/.installed: Makefile
	@npm install --silent --no-save --no-audit --no-fund --prefix $(@D) playwright-core@1.64.1 axe-core@4.14.1
	@touch $@

# Without redis-server or etcd, pytest skips the tests that need it and says so. With REDIS_SERVER=PROGRAM and
# ETCD=PROGRAM it never skips.
TRY_SERVERS = $(MAKE) --silent --keep-going redis etcd || true
CONDA_CREATE = "$(CONDA)" create --quiet --yes --override-channels --channel conda-forge
CONDA_REDIS = $(CONDA_CREATE) 'redis-server>=7' --prefix

redis: ## if there is no redis-server, put one into .redis, without root (needs micromamba, conda or apt)
	@command -v "$${REDIS_SERVER:-redis-server}" >/dev/null || $(MAKE) --silent $(REDIS)/bin/redis-server

etcd: ## if there is no etcd, put one into .etcd in the same way
	@command -v "$${ETCD:-etcd}" >/dev/null || $(MAKE) --silent .etcd/bin/etcd

# For each server: the oldest version that will do, what --version then prints, and Debian's packages.
OLDEST.redis-server := 7.0
PRINTS.redis-server := v=([7-9]|[1-9][0-9])
DEBIAN.redis-server := redis-server redis-tools
OLDEST.etcd := 3.4
PRINTS.etcd := etcd Version: 3\.([4-9]|[1-9][0-9])
DEBIAN.etcd := etcd-server
NO_SERVER = { echo 'Install $(@F) $(OLDEST.$(@F)) or later, or micromamba' >&2; exit 1; }

$(REDIS)/bin/redis-server .etcd/bin/etcd:
	@echo 'Installing $(@F) into $(@D:/bin=)'
	@rm -rf $(@D:/bin=)
ifneq ($(CONDA),)
	@$(CONDA_CREATE) '$(@F)>=$(OLDEST.$(@F))' --prefix "$(CURDIR)/$(@D:/bin=)" >/dev/null
else
	@command -v apt-get >/dev/null || $(NO_SERVER)
	@set -e; mkdir -p $(@D); cd $(@D:/bin=); \
	apt-get -qq download $(DEBIAN.$(@F)) \
	  $$(apt-get --simulate --no-install-recommends install $(DEBIAN.$(@F)) | awk '/^Inst lib/ { print $$2 }'); \
	for package in *.deb; do dpkg --extract "$$package" .; rm "$$package"; done; \
	printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" exec "%s" "$$@"\n' \
	  "$$PWD/usr/lib/$$(uname -m)-linux-gnu" "$$PWD/usr/bin/$(@F)" > bin/$(@F)
	@chmod +x $@
endif
	@$@ --version | grep -E '$(PRINTS.$(@F))' || $(NO_SERVER)

test-redis: setup ## all tests of the bus with the newest Redis of conda-forge (needs micromamba or conda)
	@[ -n "$(CONDA)" ] || { echo 'make test-redis needs micromamba, mamba or conda' >&2; exit 1; }
	@rm -rf $(REDIS)/newest
	@$(CONDA_REDIS) "$(CURDIR)/$(REDIS)/newest" >/dev/null
	@$(REDIS)/newest/bin/redis-server --version
	@REDIS_SERVER="$(CURDIR)/$(REDIS)/newest/bin/redis-server" ECOS_LONG=1 $(PYTEST) tests/messaging/bus

links: setup ## how many links of labelled texts are found: TEXTS=FILE for another file or story
	@$(BIN)/python -m tests.text.judge $(TEXTS)
	@$(if $(TEXTS),,$(BIN)/python -m tests.text.recorded)

matching: setup ## how well words alone match labelled plans with their work: PLANS=FOLDER for others
	@$(BIN)/python -m tests.crews.judge $(PLANS)

related: setup ## how often /ecos related finds a known partner in recorded repositories
	@$(BIN)/python -m tests.features.suggestions.recorded

references: setup ## how well labelled references are checked, with stand-ins for arXiv and Crossref
	@$(BIN)/python -m tests.features.drafts.research.judge

fuzz: setup $(FUZZ)/atheris/.installed ## fuzz each reader with atheris: SECONDS=600 for each; READERS=links for one
	@set -e; for reader in $(READERS); do \
	  PYTHONPATH=$(FUZZ)/atheris $(BIN)/python -m tests.fuzz.run $(FUZZ) $$reader -max_total_time=$(SECONDS) -timeout=10; \
	done

$(FUZZ)/atheris/.installed: | $(BIN)/python
	@$(BIN)/python -m pip install --quiet --upgrade --target $(@D) atheris==3.0.0
	@touch $@

reach: setup ## which lines and branches of the consensus core simulated groups reach by themselves
	@$(BIN)/python -m tests.lab.simulation.reach 1 40 95 95

clients: $(CLIENTS)/.installed $(CLIENTS)/browser/.installed $(CLIENTS)/mcp/.installed $(CLIENTS)/mini/.installed $(CLIENTS)/pnpm/.installed ## install clients of GitHub, MCP and Yjs, Mermaid, mini-swe-agent, pnpm and Go, which some long tests use (needs npm)

# They run on Node 20 and later.
$(CLIENTS)/.installed: Makefile | $(BIN)/python
	@command -v npm >/dev/null || { echo 'make clients needs Node.js 20 or later with npm' >&2; exit 1; }
	@echo 'Installing PyGithub, octokit, mermaid and Yjs into $(CLIENTS)'
	@npm install --silent --no-save --no-audit --no-fund --prefix $(CLIENTS) octokit@5.0.7 mermaid@11.17.2 \
	  yjs@13.6.33 y-websocket@3.1.0 ws@8.23.4
	@$(BIN)/python -m venv $(CLIENTS)/venv
	@$(CLIENTS)/venv/bin/python -m pip install --quiet PyGithub==2.11.0
	@touch $@

# The clients of both eras, the conformance suite, and a tokenizer. The suite needs Node 22, else its test is skipped.
$(CLIENTS)/mcp/.installed: Makefile | $(CLIENTS)/.installed
	@echo 'Installing clients of MCP into $(@D)'
	@npm install --silent --no-save --no-audit --no-fund --prefix $(@D) js-tiktoken@1.0.21 \
	  $(addprefix @modelcontextprotocol/,sdk@1.32.3 client@2.6.0 conformance@0.2.0-alpha.12)
	@$(BIN)/python -m venv $(@D)/venv
	@$(@D)/venv/bin/python -m pip install --quiet mcp==2.4.1
	@node -e 'process.exit(parseInt(process.versions.node) < 22 ? 1 : 0)' || [ -z "$(CONDA)" ] || [ -d $(@D)/node ] || \
	  $(CONDA_CREATE) nodejs=22 --prefix "$(abspath $(@D))/node" >/dev/null
	@touch $@

# A coding agent that others wrote, for ecos run.
$(CLIENTS)/mini/.installed: Makefile | $(UV)
	@echo 'Installing mini-swe-agent into $(@D)'
	@$(BIN)/python -m venv --without-pip $(@D)
	@$(UV) pip install --quiet --system-certs --python $(@D)/bin/python $(MINI) || \
	  $(BIN)/python -m pip --python $(@D)/bin/python install --quiet $(MINI)
	@touch $@
MINI := mini-swe-agent==2.4.6 litellm==1.108.35

# Package managers for tests/toolchains. Without Go, micromamba or conda, the tests of Go are skipped.
$(CLIENTS)/pnpm/.installed: Makefile | $(CLIENTS)/.installed
	@echo 'Installing pnpm and Go into $(CLIENTS)'
	@npm install --silent --no-save --no-audit --no-fund --prefix $(@D) pnpm@12.31.0
	@command -v go >/dev/null || [ -z "$(CONDA)" ] || [ -d $(CLIENTS)/go ] || \
	  $(CONDA_CREATE) go-nocgo=1.26 --prefix "$(abspath $(CLIENTS))/go" >/dev/null
	@touch $@

AGENTS := $(CLIENTS)/agents
test-agents: setup $(AGENTS)/.installed ## seven real coding agents with a scripted model, without a network; ONLY=kilo for one (2.3 GB; needs Linux on x86-64, iproute2, and micromamba or conda)
	ECOS_LONG=1 unshare --map-root-user --net sh -c \
	  'ip link set lo up && exec $(PYTEST) tests/runner/real_agents -k "$(ONLY)"'

# Qwen Code needs Node 22, and aider a Python before 3.13.
# No package's install script is run, so OpenCode's program is linked by hand.
$(AGENTS)/.installed: Makefile | $(UV)
	@[ -n "$(CONDA)" ] || { echo 'make test-agents needs micromamba, mamba or conda' >&2; exit 1; }
	@echo 'Installing Kilo, OpenCode, Codex, Qwen Code, goose, Gemini CLI and aider into $(@D)'
	@[ -x $(@D)/runtime/bin/npm ] || $(CONDA_CREATE) nodejs=22 python=3.12 --prefix "$(abspath $(@D))/runtime" >/dev/null
	@PATH="$(abspath $(@D))/runtime/bin:$$PATH" npm install --silent --no-save --no-audit --no-fund --ignore-scripts --prefix $(@D) \
	  @kilocode/cli@7.7.7 opencode-ai@1.19.5 @openai/codex@0.177.3 @qwen-code/qwen-code@0.24.4 \
	  @aaif/goose-binary-linux-x64@0.20.2 @google/gemini-cli@0.72.0
	@$(UV) venv --quiet --clear --python $(@D)/runtime/bin/python $(@D)/aider
	@$(UV) pip install --quiet --system-certs --python $(@D)/aider/bin/python aider-chat==0.86.2
	@mkdir -p $(@D)/bin
	@ln -sf ../runtime/bin/node ../aider/bin/aider ../node_modules/opencode-linux-x64/bin/opencode \
	  $(addprefix ../node_modules/.bin/,kilo codex qwen goose gemini) $(@D)/bin
	@touch $@

LLAMA := $(CLIENTS)/llama
llama: $(LLAMA)/program/bin/llama-server $(LLAMA)/smollm2.gguf ## install llama.cpp and SmolLM2, which a long test uses (1.1 GB; needs micromamba or conda)

$(LLAMA)/program/bin/llama-server:
	@[ -n "$(CONDA)" ] || { echo 'make llama needs micromamba, mamba or conda' >&2; exit 1; }
	@echo 'Installing llama.cpp into $(LLAMA)'
	@rm -rf $(LLAMA)/program
	@$(CONDA_CREATE) 'llama.cpp>=9222=cpu*' --prefix "$(abspath $(LLAMA))/program" >/dev/null

$(LLAMA)/smollm2.gguf: tests/crews/models/to_gguf.py | $(BIN)/python $(LLAMA)/program/bin/llama-server
	@echo 'Converting SmolLM2 into $@'
	@$(BIN)/python -m venv --clear --without-pip $(LLAMA)/venv
	@$(BIN)/python -m pip --python $(LLAMA)/venv/bin/python install --quiet --no-compile gguf==0.19.0 huggingface-hub==2.4.0
	@$(LLAMA)/venv/bin/python $< HuggingFaceTB/SmolLM2-135M-Instruct $@
	@rm -rf $(LLAMA)/venv

# Probot: its newest release; it runs on Node 20.18 and from 22 on.
bench-peers: setup redis ## install what the benchmarks compare ecos with (needs npm)
	npm install --silent --no-save --no-audit --no-fund --prefix $(PEERS) probot@14.3.2 better-sqlite3@12.9.0
	@$(BIN)/python -m venv $(PEERS)/venv
	@$(PEERS)/venv/bin/python -m pip install --quiet eventsourcing==9.5.6 pysyncobj==0.3.17
	@$(BIN)/python -m venv $(PEERS)/taskiq
	@$(PEERS)/taskiq/bin/python -m pip install --quiet taskiq-redis==1.2.4 $$(grep -Eo '^(redis|uvloop)==[^ ]+' requirements/base.txt)
	@$(BIN)/python -m venv $(PEERS)/ecos # ecos as it is deployed, without the tools for its development
	@$(PEERS)/ecos/bin/python -m pip install --quiet --no-deps --require-hashes --only-binary :all: -r requirements/base.txt

# GitHub's own descriptions and recorded webhooks, as its Octokit team publishes them (MIT).
conformance-data: $(CONFORMANCE)/openapi.json.gz $(CONFORMANCE)/webhook-examples.json.gz ## fetch GitHub's API description and recorded webhooks (needs npm)
	@echo 'Now: ECOS_CONFORMANCE_DATA=$(CURDIR)/.conformance make test'

$(CONFORMANCE)/openapi.json.gz: PACKAGE := @octokit/openapi@23.0.2 generated/api.github.com.json
$(CONFORMANCE)/webhook-examples.json.gz: PACKAGE := @octokit/webhooks-examples@7.6.1 api.github.com/index.json
$(CONFORMANCE)/%.json.gz: Makefile
	@mkdir -p $(CONFORMANCE)
	@echo 'Fetching $(firstword $(PACKAGE))'
	@set -e; tarball=$$(cd $(CONFORMANCE) && npm pack --silent $(firstword $(PACKAGE))); \
	tar -xzOf "$(CONFORMANCE)/$$tarball" package/$(lastword $(PACKAGE)) > $@.part; \
	rm "$(CONFORMANCE)/$$tarball"; gzip -9 -n < $@.part > $@; rm $@.part

# One resolution of everything first, so that the three files agree on every version.
UV_COMPILE = "$$tools/bin/uv" pip compile pyproject.toml --quiet --universal --python-version 3.11 --no-build \
  --no-emit-index-url --no-annotate --system-certs
UV_LOCK = $(UV_COMPILE) --generate-hashes --constraint "$$tools/all.txt" --custom-compile-command 'make lock'

lock: | $(BIN)/python ## choose the newest allowed versions again and write requirements/
	@set -e; tools=$$(mktemp -d); trap 'rm -rf "$$tools"' EXIT; mkdir -p requirements; \
	$(BIN)/python -m venv "$$tools"; "$$tools/bin/pip" install --quiet 'uv>=0.13,<0.14'; \
	$(UV_COMPILE) --extra crew --extra bus --group dev --output-file "$$tools/all.txt" >/dev/null; \
	$(UV_LOCK) --upgrade --extra bus --output-file requirements/base.txt >/dev/null; \
	$(UV_LOCK) --upgrade --extra bus --group dev --output-file requirements/dev.txt >/dev/null; \
	$(UV_LOCK) --upgrade --extra crew --extra bus --output-file requirements/crew.txt >/dev/null; \
	wc -l requirements/*.txt

clean: ## remove .venv, .venv-crew and every cache
	rm -rf $(VENV) $(CREW) $(REDIS) $(FUZZ) $(WINDOWS) .etcd .mypy_cache .ruff_cache .pytest_cache .import_linter_cache .hypothesis
	find . -name __pycache__ -type d -prune -exec rm -rf {} +
