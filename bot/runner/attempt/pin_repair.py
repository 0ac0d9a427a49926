"""Checks that a repair has mended what failed with moved pins. The workspace's stand-ins hide such a failure."""

from bot.record.clients import AgentAttemptEnding
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.libraries.siblings import SiblingsUnavailable
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.pins.pin_test_install import PinTestInstallFailed, PinTestInstallInterrupted, PinTestInstallRun
from bot.runner.result import AttemptResult
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge
from bot.runner_api.runs import AttemptSpec

_ADVICE = """\
ecos has moved the pins of {packages} to the new code in a scratch checkout, and run the real installer and the tests.
That fails as shown above, although the workspace's links hide it. If a bound of this project excludes what the new
code needs, raise or widen that bound, and renew the lock file. The project must still install with its old pins,
which ecos moves later: of these, change at most an upper bound."""


async def try_repaired_pins(
    parts: RunnerParts, spec: AttemptSpec, target: CheckoutTarget, surroundings: Surroundings
) -> AttemptResult | None:
    """Try the moves on ``target``, which has passed with stand-ins. Return a result if that fails. Raises Outage."""
    if not surroundings.unmerged_libraries:
        return None
    files = parts.folder.get_issue_files(spec.item)
    judge = CommitJudge(CommitTester(parts, files, files.log), target, surroundings)
    try:
        await PinTestInstallRun(judge).try_all_moves()
    except PinTestInstallInterrupted as error:
        raise SiblingsUnavailable(str(error)) from None
    except PinTestInstallFailed as failure:
        advice = _ADVICE.format(packages=", ".join(row.pin.package for row in surroundings.unmerged_libraries))
        detail = "the project fails once its pins have moved"
        output = f"{failure.evidence}\n\n{advice}"
        return AttemptResult(AgentAttemptEnding.TESTS_FAILED, detail, output, printed=output, cause="pins")
    return None
