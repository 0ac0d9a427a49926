# Makes .venv and .venv-crew from the locks in requirements/ and bot/crews/locks/, and writes those locks.

.PHONY: chosen-python lock

CREW_LOCKS := bot/crews/locks

# The first of these that is 3.15 or newer and can make environments; PYTHON=… is taken at its word or refused.
$(BIN)/python:
	@suits='import sys, venv, ensurepip; sys.exit(sys.version_info < (3, 15))'; \
	for python in $(or $(PYTHON),python3.15 python3 python); do \
	  if "$$python" -c "$$suits" >/dev/null 2>&1; then \
	    echo "Making $(VENV) with $$("$$python" --version) ($$python)"; \
	    exec "$$python" -m venv --clear $(VENV); \
	  fi; \
	  echo "$$python will not do: $$("$$python" --version 2>&1 | head -n 1)" >&2; \
	done; \
	echo "ecos needs Python 3.15 with its venv module (Debian: python3-venv);" \
	  "name one with PYTHON=/path/to/python3.15 make setup" >&2; \
	exit 1

chosen-python: | $(BIN)/python
ifneq ($(PYTHON),)
	@[ "$$($(BIN)/python --version)" = "$$("$(PYTHON)" --version)" ] || { \
	  echo "$(VENV) is $$($(BIN)/python --version), not $(PYTHON): make clean first" >&2; exit 1; }
endif

# The locks are complete, so nothing is resolved (old pips stumble over hashes with extras), and pip checks afterwards.
# Python compiles what it imports; compiling all of githubkit beforehand would take longer than the download.
LOCKED := --quiet --no-deps --require-hashes --only-binary :all:
PRINT_LOCK_ENTRY = awk '/^[a-z]/ { wanted = /^$(1)==/ } wanted'
UV := $(BIN)/uv

# pip would take minutes for what uv does in seconds, so it installs only uv.
$(UV): requirements/base.txt | $(BIN)/python
	@$(call PRINT_LOCK_ENTRY,uv) $< > $(VENV)/uv.txt
	@$(BIN)/python -m pip install --no-cache-dir $(LOCKED) -r $(VENV)/uv.txt
	@touch $@

# If uv fails, for example because only pip is told of a mirror, pip installs. $(1) is more options for both.
define INSTALL
@$(UV) pip install --python $(@D)/bin/python --system-certs $(LOCKED) -r $< $(1) || \
  $(BIN)/python -m pip --python $(@D)/bin/python install --no-compile $(LOCKED) -r $< $(1)
@conflicts=$$($(BIN)/python -m pip --python $(@D)/bin/python check) || { \
  echo "$$conflicts" >&2; echo "The packages in $(@D) do not fit together. After an upgrade, run make clean first" >&2; exit 1; }
@touch $@
endef

$(VENV)/.locked: requirements/dev.txt | $(UV)
	@echo "Installing $$(grep -c == $<) locked packages"
	$(INSTALL)

METADATA := pyproject.toml bot/__init__.py
INSTALL_ECOS := $(BIN)/python -m pip install --quiet --no-deps --no-build-isolation --no-index --editable .

# dev.txt has all of base.txt, so the demo needs nothing more afterwards.
$(VENV)/.installed: $(METADATA) $(VENV)/.locked
	@$(INSTALL_ECOS)
	@touch $@ $(VENV)/.demo

# Only what ecos needs to run, and flit-core to install it. A cache of the downloads could double the size.
$(VENV)/.demo: requirements/base.txt $(METADATA) | $(UV)
	@echo "Installing $$(grep -c == $<) locked packages"
	@$(call PRINT_LOCK_ENTRY,flit-core) requirements/dev.txt > $(VENV)/build.txt
	$(call INSTALL,--no-cache-dir -r $(VENV)/build.txt)
	@$(INSTALL_ECOS)

# What crews run in, as `ecos crewai --install` makes it. uv finds or downloads the older Python that CrewAI needs.
$(CREW)/.locked: $(wildcard $(CREW_LOCKS)/*.txt) bot/__init__.py | $(VENV)/.installed
	@$(BIN)/python -m bot.crews.installer $(CREW)
	@touch $@

# ecos and its crews each get one resolution of everything first, so that their locks agree on every version.
UV_COMPILE = $(UV) pip compile --quiet --upgrade --universal --no-build --no-emit-index-url --no-annotate --system-certs
UV_LOCK = $(UV_COMPILE) --generate-hashes --custom-compile-command 'make lock' --constraint "$$all"
FOR_ECOS := --python-version 3.15 pyproject.toml --extra bus
FOR_CREWS := --python-version 3.13 requirements/crew.in

# The lock of a provider's library has only what that adds to CrewAI.
lock: | $(UV) ## choose the newest allowed versions again and write requirements/ and bot/crews/locks/
	@set -e; all=$$(mktemp); trap 'rm -f "$$all"' EXIT; \
	$(UV_COMPILE) $(FOR_ECOS) --group dev --output-file "$$all" >/dev/null; \
	$(UV_LOCK) $(FOR_ECOS) --output-file requirements/base.txt >/dev/null; \
	$(UV_LOCK) $(FOR_ECOS) --group dev --output-file requirements/dev.txt >/dev/null; \
	echo 'crewai[anthropic,bedrock,litellm]' | $(UV_COMPILE) $(FOR_CREWS) - --output-file "$$all" >/dev/null; \
	$(UV_LOCK) $(FOR_CREWS) --output-file $(CREW_LOCKS)/crewai.txt >/dev/null; \
	without_crewai=$$(sed -n 's/^\([a-z0-9.-]*\)==.*/--no-emit-package \1/p' $(CREW_LOCKS)/crewai.txt); \
	for library in anthropic bedrock litellm; do \
	  echo "crewai[$$library]" | $(UV_LOCK) $(FOR_CREWS) - $$without_crewai --output-file $(CREW_LOCKS)/$$library.txt >/dev/null; \
	done; \
	grep -c == requirements/base.txt requirements/dev.txt $(CREW_LOCKS)/*.txt
