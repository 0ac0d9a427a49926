# Installs the servers, clients and data that some tests and benchmarks need, into folders of the clone.

.PHONY: redis etcd clients llama bench-peers conformance-data

# The versions are in this file, so a change of it installs the tools again.
VERSIONS := make/tools.mk
CONFORMANCE := .conformance/github
PEERS := .peers
CLIENTS := .clients
REDIS := .redis
FUZZ := .fuzz
AGENTS := $(CLIENTS)/agents
ACT := $(CLIENTS)/act
CONDA := $(shell command -v micromamba || command -v mamba || command -v conda)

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

clients: $(CLIENTS)/.installed $(CLIENTS)/browser/.installed $(CLIENTS)/mcp/.installed $(CLIENTS)/mini/.installed $(CLIENTS)/pnpm/.installed ## install clients of GitHub, MCP and Yjs, Mermaid, mini-swe-agent, pnpm and Go, which some long tests use (needs npm)

$(CLIENTS)/.installed: $(VERSIONS) | $(BIN)/python
	@command -v npm >/dev/null || { echo 'make clients needs Node.js 26 with npm' >&2; exit 1; }
	@echo 'Installing PyGithub, octokit, mermaid and Yjs into $(CLIENTS)'
	@npm install --silent --no-save --no-audit --no-fund --prefix $(CLIENTS) octokit@5.0.7 mermaid@13.0.0 \
	  yjs@13.6.33 y-websocket@3.1.0 ws@8.23.4
	@$(BIN)/python -m venv $(CLIENTS)/venv
	@$(CLIENTS)/venv/bin/python -m pip install --quiet PyGithub==2.11.0
	@touch $@

$(CLIENTS)/browser/.installed: $(VERSIONS)
	@npm install --silent --no-save --no-audit --no-fund --prefix $(@D) playwright-core@1.66.1 axe-core@4.14.2
	@touch $@

# The clients of both eras, the conformance suite, and a tokenizer.
$(CLIENTS)/mcp/.installed: $(VERSIONS) | $(CLIENTS)/.installed
	@echo 'Installing clients of MCP into $(@D)'
	@npm install --silent --no-save --no-audit --no-fund --prefix $(@D) js-tiktoken@1.0.21 \
	  $(addprefix @modelcontextprotocol/,sdk@1.32.3 client@2.6.0 conformance@0.2.0-alpha.12)
	@$(BIN)/python -m venv $(@D)/venv
	@$(@D)/venv/bin/python -m pip install --quiet mcp==2.4.1
	@touch $@

# A coding agent that others wrote, for ecos run.
$(CLIENTS)/mini/.installed: $(VERSIONS) | $(UV)
	@echo 'Installing mini-swe-agent into $(@D)'
	@$(BIN)/python -m venv --without-pip $(@D)
	@$(UV) pip install --quiet --system-certs --python $(@D)/bin/python $(MINI) || \
	  $(BIN)/python -m pip --python $(@D)/bin/python install --quiet $(MINI)
	@touch $@
MINI := mini-swe-agent==3.1.0 litellm==1.117.1

# Package managers for tests/toolchains. Without Go, micromamba or conda, the tests of Go are skipped.
$(CLIENTS)/pnpm/.installed: $(VERSIONS) | $(CLIENTS)/.installed
	@echo 'Installing pnpm and Go into $(CLIENTS)'
	@npm install --silent --no-save --no-audit --no-fund --prefix $(@D) pnpm@12.31.0
	@command -v go >/dev/null || [ -z "$(CONDA)" ] || [ -d $(CLIENTS)/go ] || \
	  $(CONDA_CREATE) go-nocgo=1.26 --prefix "$(abspath $(CLIENTS))/go" >/dev/null
	@touch $@

# aider needs a Python before 3.13.
# No package's install script is run, so the programs of OpenCode and goose are linked by hand. Both OpenCodes have one name.
$(AGENTS)/.installed: $(VERSIONS) | $(UV)
	@[ -n "$(CONDA)" ] || { echo 'make test-agents needs micromamba, mamba or conda' >&2; exit 1; }
	@echo 'Installing Kilo, OpenCode 1 and 2, Codex, Qwen Code, goose, Gemini CLI and aider into $(@D)'
	@[ -x $(@D)/runtime/bin/npm ] || $(CONDA_CREATE) nodejs=26 python=3.12 --prefix "$(abspath $(@D))/runtime" >/dev/null
	@PATH="$(abspath $(@D))/runtime/bin:$$PATH" npm install --silent --no-save --no-audit --no-fund --ignore-scripts --prefix $(@D) \
	  @kilocode/cli@7.11.6 opencode-ai@1.19.6 @openai/codex@0.182.0 @qwen-code/qwen-code@0.35.1 \
	  @aaif/goose-binary-linux-x64@1.52.0 @google/gemini-cli@0.72.0 @opencode/cli@2.2.5
	@$(UV) venv --quiet --clear --python $(@D)/runtime/bin/python $(@D)/aider
	@$(UV) pip install --quiet --system-certs --python $(@D)/aider/bin/python aider-chat==0.86.2
	@mkdir -p $(@D)/bin
	@ln -sf ../runtime/bin/node ../aider/bin/aider ../node_modules/opencode-linux-x64/bin/opencode \
	  $(addprefix ../node_modules/.bin/,kilo codex qwen gemini) \
	  ../node_modules/@aaif/goose-binary-linux-x64/bin/goose $(@D)/bin
	@ln -sf ../node_modules/@opencode/cli-linux-x64/bin/opencode $(@D)/bin/opencode2
	@touch $@

# The job has no network, so all that it would download is fetched here: Python, the locked packages, and the pinned actions.
ACTION_FILE := .github/actions/check/action.yml
ACTIONS_URL ?= https://github.com
$(ACT)/.installed: $(VERSIONS) $(ACTION_FILE) requirements/base.txt requirements/dev.txt
	@[ -n "$(CONDA)" ] || { echo 'make test-action needs micromamba, mamba or conda' >&2; exit 1; }
	@echo 'Installing act, and what the Action downloads, into $(@D)'
	@rm -rf $(@D)
	@$(CONDA_CREATE) act=0.2.87 nodejs=24 python=3.15 pip --prefix "$(abspath $(@D))/runtime" >/dev/null
	@$(call PRINT_LOCK_ENTRY,flit-core) requirements/dev.txt > $(@D)/build.txt
	@$(@D)/runtime/bin/python -m pip download $(LOCKED) --dest $(@D)/wheels -r requirements/base.txt -r $(@D)/build.txt
	@set -e; for action in $$(awk '$$1 == "uses:" { print $$2 }' $(ACTION_FILE)); do \
	  git init --quiet "$(@D)/$$action"; \
	  git -C "$(@D)/$$action" fetch --quiet --depth 1 "$(ACTIONS_URL)/$${action%@*}" "$${action#*@}"; \
	  git -C "$(@D)/$$action" checkout --quiet FETCH_HEAD; \
	done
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

bench-peers: setup redis ## install what the benchmarks compare ecos with (needs npm)
	npm install --silent --no-save --no-audit --no-fund --prefix $(PEERS) probot@14.3.5 better-sqlite3@13.3.0
	@$(BIN)/python -m venv $(PEERS)/venv
	@$(PEERS)/venv/bin/python -m pip install --quiet eventsourcing==9.5.6 pysyncobj==0.3.17 all-repos==1.33.0
	@$(BIN)/python -m venv $(PEERS)/taskiq
	@$(PEERS)/taskiq/bin/python -m pip install --quiet taskiq-redis==1.2.4 $$(grep -Eo '^(redis|uvloop)==[^ ]+' requirements/base.txt)
	@$(BIN)/python -m venv $(PEERS)/ecos # ecos as it is deployed, without the tools for its development
	@$(PEERS)/ecos/bin/python -m pip install --quiet --no-deps --require-hashes --only-binary :all: -r requirements/base.txt

# GitHub's own descriptions and recorded webhooks, as its Octokit team publishes them (MIT).
conformance-data: $(CONFORMANCE)/openapi.json.gz $(CONFORMANCE)/webhook-examples.json.gz ## fetch GitHub's API description and recorded webhooks (needs npm)
	@echo 'Now: ECOS_CONFORMANCE_DATA=$(CURDIR)/.conformance make test test-slow'

$(CONFORMANCE)/openapi.json.gz: PACKAGE := @octokit/openapi@24.0.0 generated/api.github.com.json
$(CONFORMANCE)/webhook-examples.json.gz: PACKAGE := @octokit/webhooks-examples@7.6.1 api.github.com/index.json
$(CONFORMANCE)/%.json.gz: $(VERSIONS)
	@mkdir -p $(CONFORMANCE)
	@echo 'Fetching $(firstword $(PACKAGE))'
	@set -e; tarball=$$(cd $(CONFORMANCE) && npm pack --silent $(firstword $(PACKAGE))); \
	tar -xzOf "$(CONFORMANCE)/$$tarball" package/$(lastword $(PACKAGE)) > $@.part; \
	rm "$(CONFORMANCE)/$$tarball"; gzip -9 -n < $@.part > $@; rm $@.part

$(FUZZ)/atheris/.installed: | $(BIN)/python
	@$(BIN)/python -m pip install --quiet --upgrade --target $(@D) atheris==3.0.0
	@touch $@
