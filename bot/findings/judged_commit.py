"""Defines what the findings about a runner's commit are made from. The bot sends it to runners too."""

from bot.basics.record import Record
from bot.record.proof import BaseComparison, CommitProof, EarlierTestsCheck, FileCheck, ModelReview


class JudgedCommit(Record):
    """What a verdict needs to know about one commit that a runner pushed for the issue numbered ``issue``."""

    issue: int
    commit: str
    proof: CommitProof | None = None
    """``None`` if an older runner pushed it, or the text was erased."""
    has_test_command: bool = True
    is_repair: bool = False
    broke_off: bool = False
    only_in_workspace: bool = False
    weakens_tests: bool = False
    """Whether its earlier tests fail, and no later commit has restored them."""
    precedes_foreign_commit: bool = False
    """Whether somebody other than a runner has added a commit since the issue's work began."""
    is_foreign: bool = False
    """Whether no runner pushed it. Its proof is then that of a test of the merge, and covers all such commits."""

    @property
    def check(self) -> EarlierTestsCheck | None:
        return self.proof.earlier_tests if self.proof else None

    @property
    def passed_count(self) -> int:
        """How many tests are known to have passed on it. A build or a linter has none."""
        return self.check.after.passed if self.check and self.check.after else 0

    @property
    def lacks_new_test(self) -> bool:
        """Whether it is an agent's new code, which neither a new test nor a fixed one shows to work."""
        check = self.check
        if check is None or not check.adds_no_test or self.is_foreign or self.is_repair:
            return False
        return not (check.before and check.before.failed and self.passed_count > check.before.passed)

    @property
    def files(self) -> FileCheck | None:
        return self.proof.files if self.proof else None

    @property
    def overwritten_paths(self) -> tuple[str, ...] | None:
        return self.proof.overwritten_paths if self.proof else None

    @property
    def review(self) -> ModelReview | None:
        return self.proof.review if self.proof else None

    @property
    def comparison(self) -> BaseComparison:
        return (self.proof.comparison if self.proof else None) or BaseComparison()
