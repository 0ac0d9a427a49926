# Makes .venv and .venv-crew from the locks in requirements/, and writes those locks.

.PHONY: chosen-python lock

# The first of these that is 3.13–3.15 and can make environments; PYTHON=… is taken at its word or refused.
$(BIN)/python:
	@suits='import sys, venv, ensurepip; sys.exit(not (3, 13) <= sys.version_info[:2] <= (3, 15))'; \
	for python in $(or $(PYTHON),python3.15 python3 python3.14 python3.13 python); do \
	  if "$$python" -c "$$suits" >/dev/null 2>&1; then \
	    echo "Making $(VENV) with $$("$$python" --version) ($$python)"; \
	    exec "$$python" -m venv --clear $(VENV); \
	  fi; \
	  echo "$$python will not do: $$("$$python" --version 2>&1 | head -n 1)" >&2; \
	done; \
	echo "ecos needs Python 3.13 to 3.15 with its venv module (Debian: python3-venv);" \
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
UV := $(VENV)/uv/bin/uv

# pip would take minutes for what uv does in seconds. CrewAI depends on uv, so its lock has the version and the hashes.
# The entry loses its marker, since uv is also needed with a Python that is too new for CrewAI.
$(UV): requirements/crew.txt | $(BIN)/python
	@$(call PRINT_LOCK_ENTRY,uv) $< | sed 's/;.* //' > $(VENV)/uv.txt
	@$(BIN)/python -m pip install --no-cache-dir --upgrade --target $(VENV)/uv $(LOCKED) -r $(VENV)/uv.txt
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

# CrewAI and the releases up to 0.5.0 run on nothing newer than Python 3.13. pyenv hides a version unless it is asked for.
FIND_OLDER_PYTHON := $(UV) python find --no-project 3.13 2>/dev/null
define MAKE_OLDER_ENVIRONMENT
@python=$$($(FIND_OLDER_PYTHON) --system || PYENV_VERSION=3.13 $(FIND_OLDER_PYTHON)) || { \
  echo "$(@D) needs Python 3.13, and the machine has none. Run: $(UV) python install 3.13 && make setup" >&2; \
  exit 1; }; \
"$$python" -m venv --clear --without-pip $(@D)
endef

# What crews run in: CrewAI asks for older libraries than ecos needs to, and four times as many.
$(CREW)/.locked: requirements/crew.txt | $(UV)
	$(MAKE_OLDER_ENVIRONMENT)
	@echo "Installing $$(grep -c == $<) locked packages for crews"
	$(INSTALL)

# One resolution of everything first, so that the three files agree on every version.
# The override takes out the entry of the extra `crew` that is meant to fail with a newer Python.
UV_COMPILE = "$$tools/bin/uv" pip compile pyproject.toml --quiet --universal --python-version 3.13 --no-build \
  --no-emit-index-url --no-annotate --system-certs --override "$$tools/crewai.txt"
UV_LOCK = $(UV_COMPILE) --generate-hashes --constraint "$$tools/all.txt" --custom-compile-command 'make lock'

lock: | $(BIN)/python ## choose the newest allowed versions again and write requirements/
	@set -e; tools=$$(mktemp -d); trap 'rm -rf "$$tools"' EXIT; mkdir -p requirements; \
	$(BIN)/python -m venv "$$tools"; "$$tools/bin/pip" install --quiet 'uv>=0.14,<0.15'; \
	grep -o 'crewai>=[^"]*' pyproject.toml > "$$tools/crewai.txt"; \
	$(UV_COMPILE) --extra crew --extra bus --group dev --output-file "$$tools/all.txt" >/dev/null; \
	$(UV_LOCK) --upgrade --extra bus --output-file requirements/base.txt >/dev/null; \
	$(UV_LOCK) --upgrade --extra bus --group dev --output-file requirements/dev.txt >/dev/null; \
	$(UV_LOCK) --upgrade --extra crew --extra bus --output-file requirements/crew.txt >/dev/null; \
	wc -l requirements/*.txt
