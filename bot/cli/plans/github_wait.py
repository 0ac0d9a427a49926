"""Shows which rate limit of GitHub ecos waits for, in ``ecos brief``, ``ecos why`` and ``ecos approve``."""

from bot.cli.output.formatting import print_safe_text, wants_json
from bot.cli.output.times import localize_times
from bot.orchestrator.why.bot_report import BotReport
from bot.orchestrator.why.waits import describe_wait_for_github


def print_wait_for_github(report: BotReport) -> None:
    """Print what ecos waits for and until about when, if the bot's ``report`` names a wait."""
    if (sentence := describe_wait_for_github(report)) and not wants_json():
        print_safe_text(localize_times(sentence), err=True)
