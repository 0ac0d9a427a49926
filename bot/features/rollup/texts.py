"""The words of a roll-up, and how `ecos why` describes its pin and workflow runs."""

from bot.features.rollup.pin import PinEnd, PinEnded
from bot.features.rollup.runs import RunsOutdated
from bot.orchestrator.say.log_text import LogDescription, LogText
from bot.state.feature_tables.runs import RunObserved
from bot.text.templates import Texts

TEXTS = Texts(__file__)

PIN_ENDS = {
    PinEnd.PINNED: "pinned",
    PinEnd.LEFT: "not pinned: a person chose otherwise",
    PinEnd.REFUSED: "not pinned: this GitHub does not pin it",
}


def _observed(fact: RunObserved, log: LogText) -> str:
    where = log.item(fact.item) if fact.item.number else log.repository(fact.item.repo)
    name = f" {log.text(fact.run.name)}" if fact.run.name else ""
    end = "failed" if fact.run.failed else "passed"
    return f"{fact.run.kind}{name} {end} on {fact.run.commit[:7]}, its newest run for {where}"


SENTENCES = (
    LogDescription(PinEnded, lambda ended, _: PIN_ENDS[ended.end]),
    LogDescription(RunObserved, _observed),
    LogDescription(
        RunsOutdated,
        lambda fact, log: f"earlier workflow runs for {log.item(fact.item)} no longer count",
    ),
)
