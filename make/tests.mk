# The tests and measurements that make test and make test-slow leave out. CONTRIBUTING.md says when to run which.

.PHONY: test-daily test-long test-windows types-windows test-faults test-sessions test-browser test-redis test-agents test-action test-install check-tag
.PHONY: links matching theory related references fuzz reach

# The parts of an area share its tests evenly. When they take over 20 minutes on two slow cores, add one here and in
# .github/workflows/long.yml.
LONG_PARTS := simulation-1 replica-1 replica-2 properties-1 properties-2 processes-1 processes-2 groups-1 groups-2
LONG_PARTS += merges-1 merges-2 merges-3 pins-1 pins-2 pins-3 settings-1 talk-1 github-1 github-2 windows-1 action-1
LONG_PARTS += rest-1 rest-2 rest-3 rest-4 rest-5 rest-6 rest-7 rest-8
AREA = $(firstword $(subst -, ,$(1)))
SLICE = $(lastword $(subst -, ,$(1)))/$(words $(filter $(call AREA,$(1))-%,$(LONG_PARTS)))

# The folders of tests/ in each area. `rest` has all that no other area has.
FOLDERS.simulation := lab/simulation consensus
FOLDERS.replica := replica orchestrator promises
FOLDERS.properties := properties work record state text fuzz
FOLDERS.processes := end_to_end cli
FOLDERS.groups := faults cluster log api messaging features/agents/sessions
FOLDERS.merges := runner/mornings
FOLDERS.talk := runner/talk
FOLDERS.github := lab/from_github
FOLDERS.pins := runner/pins/graphs
FOLDERS.settings := runner/settings
PATHS = $(addprefix tests/,$(FOLDERS.$(call AREA,$(1))))
REST = $(addprefix --ignore=,$(sort $(foreach part,$(LONG_PARTS),$(call PATHS,$(part)))))

PARTS ?= $(LONG_PARTS)
FIND_PARTS = $(or $(filter $(1) $(1)-%,$(LONG_PARTS)),$(error $(1) is no part or area. The parts are: $(LONG_PARTS)))
CHOSEN_PARTS = $(foreach name,$(PARTS),$(call FIND_PARTS,$(name)))

DAY ?= $(shell date -u +%F)

test-daily: setup clients ## the long tests of today (UTC), each with one seed; DAY=2027-01-08 for those of another day
	@$(TRY_SERVERS)
	@MAKEFLAGS= $(PYTEST) --day $(DAY)

test-long: setup clients ## all tests, with more seeds, faults and crashes; PARTS=replica for one area, PARTS=replica-2 for one part
	@$(TRY_SERVERS)
	@$(if $(filter rest-%,$(CHOSEN_PARTS)),$(MAKE) --silent llama || true)
	@$(MAKE) --no-print-directory --keep-going --jobs 1 $(addprefix long-,$(CHOSEN_PARTS))

long-%:
	@echo '· $*'
	@MAKEFLAGS= ECOS_LONG=1 $(PYTEST) --slice $(call SLICE,$*) $(or $(call PATHS,$*),$(REST))

long-windows-1: types-windows $(if $(WINDOWS),test-windows) ;
long-action-1: test-action ;

# Wine needs pipes for input and output, and its services keep them open until it is stopped. Its drive Z: is this machine.
test-windows: SHELL := bash -o pipefail
test-windows: ## tests/systems under the Wine in WINDOWS=FOLDER; ONLY=tutorial for some of them
	@[ -x "$(WINDOWS)/wine" ] && [ -x "$(WINDOWS)/stop" ] || { \
	  echo 'make test-windows needs WINDOWS=FOLDER, with the programs wine and stop: see CONTRIBUTING.md#windows-and-macos' >&2; exit 1; }
	@true | (trap '"$(WINDOWS)/stop"' EXIT; \
	  env -u PYTHONPATH $${SSL_CERT_FILE:+"SSL_CERT_FILE=Z:$$SSL_CERT_FILE"} \
	  "$(WINDOWS)/wine" python tests/systems/run.py -q -o faulthandler_timeout=1800 -k "$(ONLY)") 2>&1 | cat

types-windows: $(VENV)/.installed ## check the types as on Windows
	@$(BIN)/mypy --strict --platform win32 --cache-dir .mypy_cache/windows bot

test-faults: setup ## groups of processes under kills, freezes, bad disks and cut links; SEED=2 for other faults
	@$(MAKE) --silent etcd || true
	ECOS_LONG=1 $(PYTEST) tests/faults

test-sessions: setup clients ## Yjs clients edit a session while replicas are cut off and killed (needs npm); SEED=2 for other faults
	ECOS_LONG=1 $(PYTEST) tests/features/agents/sessions/test_under_faults.py

test-browser: setup $(CLIENTS)/browser/.installed ## the demo and its dashboard in Chromium (needs npm); PICTURES=docs writes the pictures
	ECOS_LONG=1 CHROMIUM="$${CHROMIUM:-chromium}" $(BIN)/pytest -q tests/dashboard/test_*browser.py tests/end_to_end/up/test_by_clicks.py

test-redis: setup ## all tests of the bus with the newest Redis of conda-forge (needs micromamba or conda)
	@[ -n "$(CONDA)" ] || { echo 'make test-redis needs micromamba, mamba or conda' >&2; exit 1; }
	@rm -rf $(REDIS)/newest
	@$(CONDA_REDIS) "$(CURDIR)/$(REDIS)/newest" >/dev/null
	@$(REDIS)/newest/bin/redis-server --version
	@REDIS_SERVER="$(CURDIR)/$(REDIS)/newest/bin/redis-server" ECOS_LONG=1 $(PYTEST) tests/messaging/bus

test-agents: setup $(AGENTS)/.installed ## seven real coding agents, and both versions of OpenCode, with a scripted model, without a network; ONLY=kilo for one (3.2 GB; needs Linux on x86-64, iproute2, and micromamba or conda)
	ECOS_LONG=1 unshare --map-root-user --net sh -c \
	  'ip link set lo up && exec $(PYTEST) tests/runner/real_agents -k "$(ONLY)"'

test-action: $(VENV)/.installed $(ACT)/.installed ## the shipped Action under act, without a network (needs Linux on x86-64, iproute2, and micromamba or conda)
	ECOS_LONG=1 unshare --map-root-user --net sh -c \
	  'ip link set lo up && exec $(BIN)/pytest -q tests/end_to_end/test_action_under_act.py'

# The git URL gives the last commit, and the wheel what is on disk. As for a user, no lock chooses the dependencies.
test-install: $(VENV)/.installed ## ecos demo, scan, up and the install of CrewAI, from a wheel and a git URL; INSTALL_PYTHON=PATH for another Python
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

theory: setup ## how well the model in ECOS_LLM links labelled design documents with their work: DOCUMENTS=FOLDER
	@$(BIN)/python -m tests.crews.theory_judge $(or $(DOCUMENTS),$(error make theory needs DOCUMENTS=FOLDER: see tests/crews/theory_judge.py))

related: setup ## how often /ecos related finds a known partner in recorded repositories
	@$(BIN)/python -m tests.features.plans.suggestions.recorded

references: setup ## how well labelled references are checked, with stand-ins for arXiv and Crossref
	@$(BIN)/python -m tests.features.plans.drafts.research.judge

SECONDS ?= 600
READERS ?= links commands plans papers configuration updates

fuzz: setup $(FUZZ)/atheris/.installed ## fuzz each reader with atheris: SECONDS=600 for each; READERS=links for one
	@set -e; for reader in $(READERS); do \
	  PYTHONPATH=$(FUZZ)/atheris $(BIN)/python -m tests.fuzz.run $(FUZZ) $$reader -max_total_time=$(SECONDS) -timeout=10; \
	done

reach: setup ## which lines and branches of the consensus core simulated groups reach by themselves
	@$(BIN)/python -m tests.lab.simulation.reach 1 40 95 95
