"""Words what will happen to the pins of a pull request, and what they wait for.

Each text is the rest of a sentence that begins with the name of the pull request, unless it says otherwise.
"""

from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import IssueId, Language, PinStage, RepoId
from bot.features.pulls.merging.pins.pin_test_install_texts import PinReader
from bot.features.pulls.merging.request.check_waivers import find_requested_item
from bot.features.pulls.merging.request.pin_choice import (
    do_old_pins_pass,
    find_obstacle_for_person,
    list_pin_fates,
    list_unforced_waits,
    may_keep_pins,
)
from bot.features.pulls.merging.request.texts import render_merge_command
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.landings import is_held_by_library_branch
from bot.state.feature_tables.merges import RequestedPull, find_merge_request
from bot.state.feature_tables.pull_tests import find_pin_obstacle, find_pin_stage, list_unmerged_libraries
from bot.state.views import get_issue_ref
from bot.text.advice import fit_on_one_line
from bot.text.templates import Markdown, MessageTemplates

_TEXTS = MessageTemplates(__file__)


def announce_pins(requested: RequestedPull, reader: PinReader, *, despite_checks: bool = False) -> Markdown:
    """Return the whole sentences that say what becomes of each pin. They are empty without pins."""
    audience = reader.audience
    state = audience.state
    if not any(audience.can_name_repo(pin.repo) for pin in requested.pins):
        return Markdown("")
    if requested.test_install and requested.test_install.has_failed:
        return reader.say.trial_failed(name=str(get_issue_ref(state, requested.pull)))
    sentences = [*_announce_fates(requested, reader)]
    if requested.test_install is None and not find_obstacle_for_person(requested, state):
        announced_test = requested.announced_test
        has_test = not (
            despite_checks or requested.despite_checks or announced_test.untested or announced_test.comes_late
        )
        sentences.append(reader.say.pins_untried(waits=requested.awaits_pins, has_test=has_test))
    if may_keep_pins(requested, state):
        sentences.append(reader.say.how_to_wait(is_comment=audience.where is not None))
    return Markdown(" ").join(sentences)


def _announce_fates(requested: RequestedPull, reader: PinReader) -> Iterator[Markdown]:
    audience = reader.audience
    fates = list_pin_fates(requested, audience.state)
    has_names = reader.may_see_names(requested.pull)
    pins_by_library = {pin.repo: pin for pin in requested.pins if audience.can_name_repo(pin.repo)}
    for library, pin in pins_by_library.items():
        own_fates = [tried for tried in fates if tried.repo == library]
        if not own_fates:
            yield reader.say.indirect_library(library=audience.render_repo_name(library))
        for fate in dict.fromkeys(tried.fate for tried in own_fates):
            packages = sorted({tried.package for tried in own_fates if tried.fate is fate})
            yield reader.say.pin_announced(
                dependent=audience.render_repo_name(requested.pull.repo),
                library=audience.render_repo_name(library),
                packages=reader.quote_names(packages) if has_names else "",
                fate=fate.value,
                kind=pin.kind.value,
                release=pin.release,
                waits=requested.awaits_pins,
                old_pins_pass=do_old_pins_pass(requested, audience.state),
            )


def describe_pin_stage(pull: IssueId, head: str, audience: Audience, language: Language) -> Markdown | None:
    """Return the lines of :func:`lay_out_pin_stage` as one paragraph."""
    lines = lay_out_pin_stage(pull, head, audience, language)
    return fit_on_one_line(lines) if lines else None


def lay_out_pin_stage(
    pull: IssueId, head: str, audience: Audience, language: Language, *, is_foreseen: bool = False
) -> Markdown | None:
    """Say why ``head`` has not passed without its unmerged libraries, if all that it builds on is merged."""
    state = audience.state
    stage = find_pin_stage(pull, head, state)
    if stage is None or stage is PinStage.UNMERGED:
        return None
    if stage is PinStage.DUE and is_held_by_library_branch(pull, state) and not is_foreseen:
        return None
    obstacle = find_pin_obstacle(pull, head, state)
    stood_in = [unmerged_library.pin.repo for unmerged_library in list_unmerged_libraries(pull, head, state)]
    libraries = obstacle.libraries if obstacle and obstacle.libraries else stood_in
    may_keep = obstacle is not None and obstacle.do_old_pins_pass
    if may_keep and is_foreseen:
        return _TEXTS[language].old_pin_passes(libraries=_name_libraries(libraries, audience, language))
    words = _TEXTS[language].pin_stage(
        stage=stage.value,
        libraries=_name_libraries(libraries, audience, language),
        command=(obstacle and obstacle.command and audience.words(obstacle.command)) or "",
        name=str(get_issue_ref(state, pull)),
        is_foreseen=is_foreseen,
    )
    offer = _offer_old_pin(pull, audience, language) if may_keep else None
    return Markdown("\n").join(filter(None, (words, offer)))


def _offer_old_pin(pull: IssueId, audience: Audience, language: Language) -> Markdown | None:
    """Say how to merge with the old pin, unless another pull request of the request needs the new one."""
    if merge := find_merge_request(pull, audience.state):
        request, requested = merge
        if requested.awaits_pins and pull not in list_unforced_waits(request.pulls, audience.state):
            return None
    item = find_requested_item(pull, audience)
    return _TEXTS[language].old_pin_offered(how=render_merge_command(item, audience, language))


def _name_libraries(repos: Iterable[RepoId], audience: Audience, language: Language) -> Markdown:
    names = map(audience.render_repo_name, filter(audience.can_name_repo, repos))
    return Markdown(", ").join(names) or _TEXTS[language].hidden_library()
