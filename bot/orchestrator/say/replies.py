"""Renders the replies to the core's commands: what they contain, and in which order. Their words are in templates.

The functions are pure. A reply is rendered when it is written, from a message, the state and the texts of the
side table. It reveals nothing that the readers of a thread may not read, whether by a name, a number or a
gap.
"""

from collections.abc import Iterator
from functools import singledispatch
from typing import Any

from bot.basics.record import get_field_values
from bot.basics.vocabulary import DAY, IssueId, Language
from bot.commands.catalogue import find_command_spec, list_command_specs
from bot.commands.command_spec import CommandSpec
from bot.commands.terminal_commands import TERMINAL_ONLY_COMMANDS
from bot.orchestrator.inputs import adoption
from bot.orchestrator.inputs.reply_limit import MAX_REPLIES_PER_HOUR
from bot.orchestrator.say import mermaid
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.name_suggestion import suggest_reference
from bot.orchestrator.say.wording import (
    TEXTS,
    format_end_time,
    take_rows_that_fit,
)
from bot.record.inbound import RepositorySnapshot
from bot.record.message import (
    GraphShown,
    HelpShown,
    HourlyReplyLimitReached,
    LateCommandSkipped,
    Message,
    MistakeKind,
    MistakeNoted,
    SetupReportShown,
)
from bot.record.observed import MAX_COMMAND_AGE, MissingAppPermissions
from bot.state import repo_settings
from bot.text.escape import quote_as_code
from bot.text.relations import list_canonical_relation_words
from bot.text.templates import Markdown

MAX_COMMENT_CHARS = 60_000
"""The maximum number of code points in one comment. GitHub refuses more than 65,536, and the marker needs room."""


_MISTAKES_ABOUT_AN_ITEM = (
    MistakeKind.NO_SUCH_ITEM,
    MistakeKind.NO_SUCH_LINK,
    MistakeKind.NOTHING_UNCONFIRMED,
    MistakeKind.SELF_LINK,
    MistakeKind.LINK_ELSEWHERE,
)


def render_reply(messages: tuple[Message, ...], audience: Audience) -> str:
    """Render ``messages`` as one comment that answers all commands of one text."""
    answers = [str(_render_if_visible(message, audience)) for message in messages]
    if len(messages) > 1:
        answers = [
            _name_refused_item(message, answer, audience) for message, answer in zip(messages, answers, strict=True)
        ]
    unique = list(dict.fromkeys(answers))  # equal answers once
    if audience.where is None:
        return "\n\n".join(unique)
    fitting = take_rows_that_fit(unique, MAX_COMMENT_CHARS)
    left_out = len(unique) - len(fitting)
    left_out_note = TEXTS[audience.language].unanswered(count=left_out)
    return "\n\n".join([*fitting, left_out_note] if left_out else fitting)


def _name_refused_item(message: Message, answer: str, audience: Audience) -> str:
    """Return ``answer``, with the item as it was typed in front if it is a refusal that does not name that item."""
    if not isinstance(message, MistakeNoted) or message.kind not in _MISTAKES_ABOUT_AN_ITEM:
        return answer
    typed = _get_wrong_words(message, audience)
    if not typed:
        return answer
    return str(TEXTS[audience.language].about_item(said=Markdown(quote_as_code(typed)), answer=Markdown(answer)))


def _get_wrong_words(mistake: MistakeNoted, audience: Audience) -> str | None:
    """Return the words that ``mistake`` is about, or None if it names none or their text is erased."""
    text = audience.words(mistake.words.text) if mistake.words else None
    return text[mistake.words.start : mistake.words.end] if text and mistake.words else None


def _render_if_visible(message: Message, audience: Audience) -> str:
    """Render one message. If an item in it is hidden by now, say instead that there is no such item."""
    items = () if message.omits_hidden_items else _find_items_in(message)
    if not all(map(audience.can_see_item, items)):
        return TEXTS[audience.language].no_such_item()  # it was hidden after the decision
    return render_message(message, audience)


@singledispatch
def render_message(message: Message, audience: Audience) -> str:
    """Return the text of ``message``, by its method ``render``.

    A message that cannot import what its text needs, such as one of ``bot.record``, registers a function here instead.
    """
    return message.render(audience)


def _find_items_in(value: object) -> Iterator[IssueId]:
    """Yield the items anywhere inside ``value``, searching its tuples and records.

    Any item that a message is about can become hidden between the decision and the reply.
    """
    if isinstance(value, IssueId):
        yield value
    elif isinstance(value, tuple):
        yield from (item for element in value for item in _find_items_in(element))
    else:
        yield from (item for element in get_field_values(value).values() for item in _find_items_in(element))


@render_message.register
def _render_help(message: HelpShown, audience: Audience) -> str:
    language = audience.language
    row = find_command_spec(message.topic) if message.topic else None
    if row is None and audience.where is None:
        commands = [{"usage": row.usage, "help": row.render_help(language)} for row in list_command_specs()]
        return TEXTS[language].help_list(commands=commands)
    if row is None:
        common = [_build_help_line(spec, language) for spec in list_command_specs() if spec.common]
        others = [_build_help_line(spec, language) for spec in list_command_specs() if not spec.common]
        return TEXTS[language].help_folded(common=common, others=others)
    return TEXTS[language].help_one(
        usage=row.usage,
        help=row.render_help(language),
        right=row.permission.name.lower(),
        more=row.render_permission_note(language),
        french_names=Markdown(", ").join(Markdown("`{}`").format(name) for name in row.french_names),
        examples=Markdown("\n".join((*row.natural, *row.examples))),
    )


def _build_help_line(row: CommandSpec[Any], language: Language) -> dict[str, str]:
    natural = row.natural[0] if row.aliases or row.nameless else ""
    french_name = next(iter(row.french_names), "")
    return {
        "form": row.minimal_usage,
        "natural": natural,
        "french_name": french_name,
        "help": row.render_help(language),
    }


@render_message.register
def _render_doctor(message: SetupReportShown, audience: Audience) -> str:
    item = message.item
    state = audience.state
    texts = TEXTS[audience.language]
    repository = state.repositories[item.repo]
    mute_end = audience.get_mute_end(item)
    parked_causes = [
        waiting for waiting in state.waiting_causes.values() if waiting.repo == item.repo and waiting.parked
    ]
    faults = (
        "" if repository.installation in state.installations else texts.not_installed(),
        *_render_missing_grants(message.lacks, audience),
        texts.parked(count=len(parked_causes)) if parked_causes else "",
        *_render_config_mistakes(repository.snapshot, audience),
    )
    notes = (
        "" if adoption.is_adopted(item.repo, state) else texts.not_adopted(),
        ""
        if item in repo_settings.find_master_issues(state)
        else texts.no_master(name=audience.render_item_link(item)),
        "" if mute_end is None else texts.muted(until=format_end_time(mute_end)),
    )
    rows = [*filter(None, (*faults, *notes))]
    return texts.doctor(name=str(repository.snapshot.name), faults=any(faults), rows=rows)


def _render_config_mistakes(where: RepositorySnapshot, audience: Audience) -> Iterator[str]:
    """Yield a line for each configuration file with mistakes that applies in ``where``, if its readers may
    know of it.
    """
    for place, file in repo_settings.find_faulty_config_files(audience.state, where):
        if audience.can_name_repo(place.repo):
            audience.named.add(place.repo)
            name = audience.state.repositories[place.repo].snapshot.name
            lines = ", ".join(map(str, file.wrong))
            yield TEXTS[audience.language].file_wrong(path=place.path, name=str(name), lines=lines)


def _render_missing_grants(lacks: MissingAppPermissions | None, audience: Audience) -> Iterator[str]:
    """Yield the lines that name the permissions and events which the App lacks, or say that this is unknown."""
    texts = TEXTS[audience.language]
    if lacks is None:
        yield texts.grant_unknown()
    else:
        for render_problem, missing in (
            (texts.permissions_missing, lacks.permissions),
            (texts.events_missing, lacks.events),
        ):
            if missing:
                yield render_problem(missing=Markdown(", ").join(Markdown("`{}`").format(name) for name in missing))


@render_message.register
def _render_graph(message: GraphShown, audience: Audience) -> str:
    item = message.item
    texts = TEXTS[audience.language]
    neighbours = mermaid.find_neighbours(item, audience)
    if not neighbours:
        explanation = texts.lost_links() if audience.has_lost_links(item) else texts.unlinked()
        return f"{texts.nothing_to_draw(name=audience.render_item_link(item))} {explanation}"
    drawing = mermaid.render_neighbourhood(item, neighbours, audience)
    left_out = len(neighbours) + 1 - mermaid.MAX_NODES
    return f"{drawing}\n\n{texts.left_out(count=left_out)}" if left_out > 0 else drawing


@render_message.register
def _render_mistake(message: MistakeNoted, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    if message.kind is MistakeKind.UNKNOWN_COMMAND and message.command in TERMINAL_ONLY_COMMANDS:
        return texts.terminal_only(command=f"ecos {message.command}")
    wrong_words = _get_wrong_words(message, audience)
    if message.kind is MistakeKind.UNKNOWN_COMMAND and (wrong_words or "").lower() == "resume":
        # It is English for going on, and French for a summary if it is typed without accents.
        return texts.resume_or_summary(prefix="/ecos" if audience.where else "ecos")
    row = find_command_spec(message.command) if message.command else None
    suggestion = message.suggestion
    if suggestion and audience.where is None:
        suggestion = suggestion.removeprefix("/")
    usage = row.usage if row else ""
    if wrong_words and message.kind in (MistakeKind.BAD_REFERENCE, MistakeKind.NO_SUCH_ITEM):
        suggestion = suggestion or suggest_reference(wrong_words, audience)
    return texts.mistake(
        kind=message.kind.value,
        said=Markdown(quote_as_code(wrong_words)) if wrong_words is not None else "",
        hint=texts.did_you_mean(meant=suggestion) if suggestion else "",
        form=texts.form(usage=usage if audience.where else usage.removeprefix("/")),
        command=message.command or "",
        suggestion=message.suggestion or "",
        relations=Markdown(", ").join(Markdown("`{}`").format(word) for word in list_canonical_relation_words()),
        in_thread=audience.where is not None,
    )


@render_message.register
def _render_not_run(message: LateCommandSkipped, audience: Audience) -> str:
    item = message.item
    name = audience.render_item_link(item) if item is not None and audience.can_see_item(item) else ""
    return TEXTS[audience.language].not_run(
        why=message.why.value, command=message.command, name=name, days=MAX_COMMAND_AGE // DAY
    )


@render_message.register
def _render_hourly_reply_limit_reached(message: HourlyReplyLimitReached, audience: Audience) -> str:
    return TEXTS[audience.language].limit_reached(most=MAX_REPLIES_PER_HOUR)
