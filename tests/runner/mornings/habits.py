"""How the repositories of one morning work: their bases, the way they merge, and their CI."""

from dataclasses import dataclass
from random import Random

from bot.lab.runs.lab import OWNER
from bot.lab.sandbox.model.check_records import WHY_UNSTARTED
from bot.lab.sandbox.model.records import MERGE_METHODS
from tests.runner.mornings.project import REPOSITORIES

OTHER_BASE = "develop"
CI_ENDINGS = ("success", None, "success", *WHY_UNSTARTED)


@dataclass(frozen=True)
class Habits:
    method: str
    is_method_chosen: bool
    """Whether the policy names the method. Otherwise, the repositories allow no other."""
    bases: dict[str, str]
    """The base of each repository that has another one than its default branch."""
    deletes_branches: bool
    ci_ending: str | None
    """How each job ends. With None, there is no CI."""
    is_quiet: bool
    """Whether GitHub has deleted all checks by the morning."""

    @property
    def allowed_methods(self):
        return MERGE_METHODS if self.is_method_chosen else (self.method,)

    def build_policy(self):
        policy = {
            "base_branches": {f"{OWNER}/{repository}": base for repository, base in self.bases.items()},
            "delete_branches": self.deletes_branches,
        }
        return policy | {"merge_method": self.method} if self.is_method_chosen else policy


def draw_habits(seed):
    dice = Random(f"habits {seed}")
    with_other_base = dice.choice((REPOSITORIES, dice.sample(REPOSITORIES, k=2))) if seed % 2 else ()
    ci_ending = CI_ENDINGS[seed // len(MERGE_METHODS) % len(CI_ENDINGS)]
    return Habits(
        method=MERGE_METHODS[seed % len(MERGE_METHODS)],
        is_method_chosen=dice.random() < 0.5,
        bases=dict.fromkeys(with_other_base, OTHER_BASE),
        deletes_branches=seed % 5 != 4,
        ci_ending=ci_ending,
        is_quiet=dice.random() < (0.7 if ci_ending == "success" else 0.3),
    )
