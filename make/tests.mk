# The tests and measurements that make test leaves out. CONTRIBUTING.md says when to run which.

.PHONY: test-long test-windows test-faults test-sessions test-browser test-redis test-agents test-install check-tag
.PHONY: links matching related references fuzz reach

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

test-faults: setup ## groups of processes under kills, freezes, bad disks and cut links; SEED=2 for other faults
	@$(MAKE) --silent etcd || true
	ECOS_LONG=1 $(PYTEST) tests/faults

test-sessions: setup clients ## Yjs clients edit a session while replicas are cut off and killed (needs npm); SEED=2 for other faults
	ECOS_LONG=1 $(PYTEST) tests/features/sessions/test_under_faults.py

test-browser: setup $(CLIENTS)/browser/.installed ## the demo and its dashboard in Chromium (needs npm); PICTURES=docs writes the pictures
	ECOS_LONG=1 CHROMIUM="$${CHROMIUM:-chromium}" $(BIN)/pytest -q tests/dashboard/test_*browser.py tests/end_to_end/up/test_by_clicks.py

test-redis: setup ## all tests of the bus with the newest Redis of conda-forge (needs micromamba or conda)
	@[ -n "$(CONDA)" ] || { echo 'make test-redis needs micromamba, mamba or conda' >&2; exit 1; }
	@rm -rf $(REDIS)/newest
	@$(CONDA_REDIS) "$(CURDIR)/$(REDIS)/newest" >/dev/null
	@$(REDIS)/newest/bin/redis-server --version
	@REDIS_SERVER="$(CURDIR)/$(REDIS)/newest/bin/redis-server" ECOS_LONG=1 $(PYTEST) tests/messaging/bus

test-agents: setup $(AGENTS)/.installed ## seven real coding agents with a scripted model, without a network; ONLY=kilo for one (2.3 GB; needs Linux on x86-64, iproute2, and micromamba or conda)
	ECOS_LONG=1 unshare --map-root-user --net sh -c \
	  'ip link set lo up && exec $(PYTEST) tests/runner/real_agents -k "$(ONLY)"'

# The git URL gives the last commit, and the wheel what is on disk. As for a user, no lock chooses the dependencies.
test-install: $(VENV)/.installed ## ecos demo, scan and up from a wheel and a git URL; INSTALL_PYTHON=python3.13 for another Python
	ECOS_LONG=1 $(BIN)/pytest -q tests/test_packaging.py tests/end_to_end/up/test_installed.py

VERSION = $(shell sed -n 's/^__version__ = "\(.*\)"/\1/p' bot/__init__.py)

check-tag: ## check that TAG=v1.2.3 names the version, and that the changelog has it
	@[ "$$TAG" = "v$(VERSION)" ] || { echo "TAG is '$$TAG', but bot/__init__.py asks for v$(VERSION)" >&2; exit 1; }
	@grep -Eq '^## $(VERSION)([ ,]|$$)' CHANGELOG.md || { echo 'Add a section "## $(VERSION)" to CHANGELOG.md' >&2; exit 1; }

links: setup ## how many links of labelled texts are found: TEXTS=FILE for another file or story
	@$(BIN)/python -m tests.text.judge $(TEXTS)
	@$(if $(TEXTS),,$(BIN)/python -m tests.text.recorded)

matching: setup ## how well words alone match labelled plans with their work: PLANS=FOLDER for others
	@$(BIN)/python -m tests.crews.judge $(PLANS)

related: setup ## how often /ecos related finds a known partner in recorded repositories
	@$(BIN)/python -m tests.features.suggestions.recorded

references: setup ## how well labelled references are checked, with stand-ins for arXiv and Crossref
	@$(BIN)/python -m tests.features.drafts.research.judge

SECONDS ?= 600
READERS ?= links commands plans papers configuration updates

fuzz: setup $(FUZZ)/atheris/.installed ## fuzz each reader with atheris: SECONDS=600 for each; READERS=links for one
	@set -e; for reader in $(READERS); do \
	  PYTHONPATH=$(FUZZ)/atheris $(BIN)/python -m tests.fuzz.run $(FUZZ) $$reader -max_total_time=$(SECONDS) -timeout=10; \
	done

reach: setup ## which lines and branches of the consensus core simulated groups reach by themselves
	@$(BIN)/python -m tests.lab.simulation.reach 1 40 95 95
