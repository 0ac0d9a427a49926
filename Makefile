# Everything a newcomer runs. Needs Python 3.15, make and git; all else goes to folders named .venv*.
# The installers and the rarer targets are in make/.

VENV := .venv
BIN := $(VENV)/bin
CREW := .venv-crew
PYTHON ?=
# Many slow and long tests wait for processes and sockets, so three test processes suit two cores. Quick ones rarely wait.
JOBS ?= 3
pytest: JOBS = 2
CHECKED := bot
# Each process begins with its own part of the files, in order, so that what a folder's tests share is made once.
PYTEST = $(BIN)/pytest -q -n $(JOBS) --dist worksteal

export PIP_DISABLE_PIP_VERSION_CHECK := 1
# Tests start many processes; each would compile anew what Python may not keep.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help setup demo test test-slow types pytest clean
.DELETE_ON_ERROR:

help: ## print this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo 'PYTHON=/path/to/python make setup chooses the interpreter; JOBS=4 make test the number of test processes.'

setup: chosen-python $(VENV)/.installed $(CREW)/.locked ## make .venv and .venv-crew (the tests make what they need themselves)

demo: chosen-python $(VENV)/.demo ## try ecos on a simulated GitHub; it installs only what ecos needs to run
	@$(BIN)/ecos demo

test: chosen-python $(VENV)/.installed ## lint, format, layers, types and the quick tests
	@echo '· ruff check: every rule, each exception with its reason (ruff.toml)'
	@$(BIN)/ruff check --quiet .
	@echo '· ruff format: one layout'
	@$(BIN)/ruff format --quiet --check . || { echo 'run: $(BIN)/ruff format .' >&2; exit 1; }
	@echo '· lint-imports: packages import only those below them (.importlinter)'
	@$(BIN)/lint-imports --no-logo
	@echo '· mypy --strict: $(CHECKED); at the same time the quick tests'
	@$(MAKE) --no-print-directory --jobs 2 types pytest

# At a low priority, it uses the time in which tests wait for processes and sockets.
types: chosen-python $(VENV)/.installed ## only check the types
	@nice -n 15 $(BIN)/mypy --strict $(CHECKED)

pytest: chosen-python $(VENV)/.installed ## only run the quick tests
	@MAKEFLAGS= $(PYTEST) --tier quick

test-slow: setup ## the slow tests, which must also pass before a change lands
	@$(TRY_SERVERS)
	@MAKEFLAGS= $(PYTEST) --tier slow

clean: ## remove the three environments and every cache
	rm -rf $(VENV) $(CREW) $(REDIS) $(FUZZ) .etcd .mypy_cache .ruff_cache .pytest_cache .import_linter_cache .hypothesis
	find . -name __pycache__ -type d -prune -exec rm -rf {} +

include make/environments.mk make/tools.mk make/tests.mk
