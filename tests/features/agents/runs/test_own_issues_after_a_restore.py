"""An issue that ecos filed after the backup has lost its approval, but is no outsider's."""

import pytest

from bot.features.oversight.awareness.need_texts import describe_entry
from bot.runner_api import runs
from tests.features.agents.runs.run_harness import PROFILE, RunHarness
from tests.features.oversight.awareness.needs_harness import read_needs, view
from tests.features.upkeep.polling.restore_harness import PLAN, TOUR, Laptop
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow


class LaptopWithRunner(Laptop):
    def call_as_runner(self, arguments):
        return RunHarness.ask(self, arguments)

    def find_job(self):
        self.call_as_runner(runs.Enroll(PROFILE))
        return self.call_as_runner(runs.Next(PROFILE, runner="laptop", works_for=EVERYBODY, plan=PLAN))


@pytest.mark.parametrize(
    ("way", "loss"),
    [
        ("token", "restore"),
        pytest.param("token", "new folder", marks=pytest.mark.long),
        pytest.param("app", "restore", marks=pytest.mark.long),
        pytest.param("webhooks", "restore", marks=pytest.mark.long),
    ],
)
def test_own_issue_is_said_to_lack_its_approval_and_runs_once_it_has_one(way, loss):
    laptop = LaptopWithRunner(way)
    laptop.tell("/ecos split")
    laptop.tell("/ecos approve")
    laptop.lose(loss)

    refusal = laptop.find_job()
    brief = "\n".join(describe_entry(entry, view(laptop)) for entry in read_needs(laptop))

    assert refusal.job is None
    assert "1 filed by ecos or an agent" in refusal.message
    assert brief.count("was filed by ecos or an agent") == 1
    assert "triage access" not in refusal.message + brief + laptop.list_roll_up_texts(PLAN)[-1]
    laptop.tell("/ecos approve-text", TOUR)
    assert laptop.find_job().job.item.endswith(TOUR)
