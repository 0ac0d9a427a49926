"""Words what will happen to the pins of a pull request, and what they wait for.

Each text is the rest of a sentence that begins with the name of the pull request, unless it says otherwise.
"""

from collections.abc import Iterable

from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import is_held_by_library_branch
from bot.state.feature_tables.merges import LibraryPin
from bot.state.feature_tables.pull_tests import find_pin_obstacle, find_pin_stage, list_stand_ins
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown, MessageTemplates
from bot.vocabulary import IssueId, Language, PinStage, RepoId

_TEXTS = MessageTemplates(__file__)


def announce_pins(pins: Iterable[LibraryPin], audience: Audience, language: Language) -> Markdown:
    """Return the whole sentences that announce the commit which moves ``pins``. They are empty without pins."""
    sentences = (
        _TEXTS[language].pin_announced(
            library=audience.render_repo_name(pin.repo), package=pin.package, kind=pin.kind.value, release=pin.release
        )
        for pin in pins
        if audience.can_name_repo(pin.repo)
    )
    return Markdown(" ").join(sentences)


def describe_pin_stage(
    pull: IssueId, head: str, audience: Audience, language: Language, *, is_foreseen: bool = False
) -> Markdown | None:
    """Say why ``head`` has not passed without its stand-ins, if all that it builds on is merged."""
    state = audience.state
    stage = find_pin_stage(pull, head, state)
    if stage is None or stage is PinStage.UNMERGED:
        return None
    if stage is PinStage.DUE and is_held_by_library_branch(pull, state) and not is_foreseen:
        return None
    obstacle = find_pin_obstacle(pull, head, state)
    stood_in = [stand_in.pin.repo for stand_in in list_stand_ins(pull, head, state)]
    libraries = obstacle.libraries if obstacle and obstacle.libraries else stood_in
    return _TEXTS[language].pin_stage(
        stage=stage.value,
        libraries=_name_libraries(libraries, audience, language),
        command=(obstacle and obstacle.command and audience.words(obstacle.command)) or "",
        name=str(get_issue_ref(state, pull)),
        is_foreseen=is_foreseen,
    )


def _name_libraries(repos: Iterable[RepoId], audience: Audience, language: Language) -> Markdown:
    names = map(audience.render_repo_name, filter(audience.can_name_repo, repos))
    return Markdown(", ").join(names) or _TEXTS[language].hidden_library()
