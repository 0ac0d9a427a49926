"""Reports the master issues whose roll-up GitHub has refused."""

from collections.abc import Iterator

from bot.basics.vocabulary import Language
from bot.cli.checkup.diagnosis import Diagnosis, report_warning
from bot.features.plans.rollup.refusals import list_refused_roll_ups
from bot.features.plans.rollup.texts import TEXTS
from bot.state.model import State
from bot.text.templates import Markdown


def describe_refused_roll_ups(state: State) -> Iterator[str]:
    """Yield for each such master issue what has happened and what to do, for the terminal."""
    for master in list_refused_roll_ups(state):
        name = f"{state.repositories[master.repo].snapshot.name}#{master.number}"
        yield str(TEXTS[Language.ENGLISH].refused(item=Markdown(name)))


def check_roll_ups(state: State) -> Iterator[Diagnosis]:
    for warning in describe_refused_roll_ups(state):
        yield report_warning("roll-up", warning)
