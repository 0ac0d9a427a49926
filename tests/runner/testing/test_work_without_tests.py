"""What is published, and with which verdict, where no command can check the work. Git and the programs are real."""

from copy import replace

import pytest

from bot.findings.kinds import FindingKind
from bot.runner.agents.accepted_tests import add_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner.agents.profiles import load_accepted_tests, locate_unproven_commands
from bot.toolchains.project_command import place_in_root
from tests.runner.earlier_tests.harness import push_to_base, read_first_finding, read_last_proof, script_agent

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
NO_COMMAND = []


async def test_broken_document_is_worth_a_look_until_a_repair_mends_it(machine, tmp_path):
    push_to_base(machine, {"index.md": "# Beds\n\n[Rye](rye.md)\n", "rye.md": "Rye\n", "beds.json": "[]\n"})
    breaking = script_agent({"rye.md": None, "beds.json": "[\n1,\n"})
    mending_one = script_agent({"beds.json": "[1]\n"}, "OBJECTION: The page comes back later.")
    agent = f"if [ -e rye.md ]; then {breaking}; else cat > {tmp_path}/prompt; {mending_one}; fi"

    assert await machine.run_once(agent, NO_COMMAND) == ["pull-request"]

    task = (tmp_path / "prompt").read_text().partition("## Your task now")[2]
    assert "beds.json:" in task
    assert "index.md:3: rye.md" in task
    files = read_last_proof(machine).files
    assert ([file.path for file in files.broken], files.agent_reason) == (["index.md"], "The page comes back later.")
    assert read_first_finding(machine) is FindingKind.BROKEN_FILES

    repairs = [
        ({"oats.md": "Oats\n"}, FindingKind.BROKEN_FILES),
        ({"index.md": "# Beds\n"}, FindingKind.DOCUMENTS_HOLD),
    ]
    for changes, kind in repairs:
        machine.lab.comment("shop/api#2", "/ecos repair")
        assert await machine.run_once(script_agent(changes), NO_COMMAND) == ["pull-request"]
        assert read_first_finding(machine) is kind


async def test_proposal_that_never_works_lets_code_be_published_as_not_checked(machine, tmp_path):
    steps = RepositorySteps(place_in_root(("sh", "-c", "exit 1")), place_in_root(("no-such-test-program",)))
    settings = dict.fromkeys(("XDG_CONFIG_HOME", "APPDATA"), str(tmp_path))
    add_accepted_commands("shop/api", steps, settings)
    machine.parts = replace(machine.parts, settings=settings)
    machine.configure(accepted=load_accepted_tests(settings), unproven=locate_unproven_commands(settings))

    assert await machine.run_once(script_agent({"shop.py": "price = 1\n"}), NO_COMMAND) == ["pull-request"]

    assert read_first_finding(machine) is FindingKind.UNCHECKED_COMMANDS
    assert read_last_proof(machine).comparison.unchecked_commands == ("sh -c 'exit 1'", "no-such-test-program")
