"""Builds the situation, which is the immutable input that holds everything a decision may read.

The leader builds it after gathering, and a replay builds it from the log.
"""

from collections.abc import Mapping

from msgspec import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, ItemKind, Permission, RepoId, TextId, UserId
from bot.commands.added_lines import drop_items_listed_before, find_added_commands, find_reworded_feedback
from bot.commands.command import CommandMistake
from bot.commands.parser import ParsedLine
from bot.orchestrator.inputs import edit_conflict
from bot.orchestrator.inputs.incoming_text import (
    IncomingText,
    get_inbound_item,
    get_repository_and_installation,
    list_incoming_texts,
)
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.orchestrator.inputs.pull_clues import PullClues, PullTextParser, list_pull_texts, read_pull_clues
from bot.record.action import Restore
from bot.record.fact import Fact
from bot.record.inbound import Inbound
from bot.record.message import MistakeKind
from bot.record.observed import AppIdentitySeen, DecisionObservations
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.text.entries import PlanOutline
from bot.text.escape import MAX_QUOTE_CHARS
from bot.text.links import LinkStatement, UnresolvedDependency
from bot.text.mentions import ItemMention
from bot.text.relations import GrammarSettings


class ParsedText(Record):
    """The links, commands and outline that the parser found in one text.

    It is a pure function of the text, the policy's words and the known names.
    """

    claims: tuple[LinkStatement, ...] = ()
    """The links that the text states."""
    placed: tuple[ParsedLine, ...] = ()
    """The commands of the text, each with its position."""
    whole: bool = True
    """Whether the text was read to its end. This is false for a text that is too long."""
    outline: PlanOutline | None = None
    """The work that a description lists."""
    unread: bool = False
    """Whether the text states a dependency on something that is not a mention of an item."""
    unknown_blockers: tuple[UnresolvedDependency, ...] = ()
    """The stated dependencies that are not mentions of items, and that block the text's item."""

    @property
    def has_sequence(self) -> bool:
        """Whether the text orders the work of a plan. That counts only if its writer has the right."""
        return self.outline is not None and bool(self.outline.sequence)

    @property
    def dependency_mentions(self) -> list[ItemMention]:
        """The mentions of the dependencies that the text states, for its own item and for the entries of its plan."""
        entries = self.outline.entries if self.outline and self.claims else ()
        own_dependencies = (claim.mention for claim in self.claims if claim.is_dependency)
        return [*own_dependencies, *(mention for entry in entries for mention in entry.requires)]


EMPTY_PARSED_TEXT = ParsedText()
"""The result of parsing a text that has no links or commands."""


class TextRequest(Record):
    """Says which texts a decision needs, and how each of them is to be parsed."""

    texts: tuple[TextId, ...]
    """The texts to fetch from the side table."""
    parse: tuple[tuple[TextId, TextId | None], ...]
    """The texts to parse, each paired with a known text. If both have the same content, parsing is skipped."""
    grammar: GrammarSettings
    spoken: tuple[IncomingText, ...] = ()
    """The incoming texts, with their authors."""
    plans: tuple[TextId, ...] = ()
    """The texts that may list work."""
    mute: tuple[TextId, ...] = ()
    """The texts of bots, which state no link."""
    bodies: tuple[TextId, ...] = ()
    """The texts that are descriptions of items, and not comments."""
    pulls: tuple[TextId, ...] = ()
    """The descriptions of pull requests, in which even a bot can state dependencies and closed issues."""

    def is_equivalent_to(self, other: TextRequest) -> bool:
        """Return whether both requests ask for the same texts, and have them parsed in the same way."""
        own_values = (self.texts, self.parse, self.grammar, self.plans)
        return own_values == (other.texts, other.parse, other.grammar, other.plans)


class ParsedTexts(Record):
    """The fetched and parsed texts that answer a ``TextRequest``."""

    contents: Mapping[TextId, str]
    """The content of each requested text. Erased texts are missing."""
    results: Mapping[TextId, ParsedText]
    """The result for each text that was parsed. Erased texts have none."""
    text_request: TextRequest
    """The request that these texts answer."""
    pull_parser: PullTextParser


class TextUpdate(Record):
    """The new parts of one incoming text: its links if its words changed, and the commands that its writer added."""

    incoming: IncomingText
    parsed: ParsedText
    stands: bool = True
    """Whether the text's links count. This is false if a newer version is known: then only its commands count."""
    commands: tuple[ParsedLine, ...] = ()
    """All commands in the text, whoever wrote them."""
    is_known: bool = False
    """Whether the state already has these very words, as when an import was faster than their webhook."""

    @property
    def keys(self) -> frozenset[str]:
        return frozenset(command.key for command in self.commands)


class Situation(Record):
    """Everything that the rules may read to decide one cause."""

    cause: str
    observed: DecisionObservations
    """What was gathered from GitHub for this decision, and when."""
    known: State
    """The slice of the state that the decision may read, which its ``based_on`` names."""
    heard: tuple[TextUpdate, ...] = ()
    """The new texts that have or had links or commands, the item's body first."""
    kept: Mapping[TextId, TextId] = field(default_factory=dict)
    """Maps the id of a new text to the known text with the same words, so that equal texts stay one text."""
    lost: tuple[Restore, ...] = ()
    """The actions that restore people's edits which a write of ecos overwrote."""
    pulls: tuple[PullClues, ...] = ()
    """The pull requests whose issues and reverts must be read again."""

    @property
    def now(self) -> Instant:
        return self.observed.at

    @property
    def own_user(self) -> UserId:
        """The id of the account under which ecos itself writes."""
        return self.observed.app.user

    def get_permission(self, user: UserId, repo: RepoId) -> Permission:
        """Return the right of ``user`` in ``repo`` as GitHub reported it while gathering, or ``NONE`` if it
        was not asked.
        """
        for observed_permission in self.observed.permissions:
            if observed_permission.user == user and observed_permission.repo == repo:
                return observed_permission.permission
        return Permission.NONE

    def with_facts_applied(self, facts: tuple[Fact, ...]) -> Situation:
        """Return a copy whose state has ``facts`` applied, as the fold will apply them once they are committed."""
        branch = self.known.create_branch()
        for fact in facts:
            apply_fact(fact, branch, Index(self.known.applied_index + 1), self.now)
        return replace(self, known=branch)


def build_text_request(inbound: Inbound, state: State, app: AppIdentitySeen) -> TextRequest:
    """Return the request for the texts that are needed to find out what is new in ``inbound``."""
    arriving = list_incoming_texts(inbound, state, app.user)
    text_ids = {*_get_titles_to_compare(inbound, state), *edit_conflict.list_texts_to_compare(inbound, state, app.user)}
    text_ids.update(list_pull_texts(inbound, state))
    parse: list[tuple[TextId, TextId | None]] = []
    plans = tuple([incoming.text for incoming in arriving if incoming.text and _may_be_plan(incoming, inbound, state)])
    mute = tuple([incoming.text for incoming in arriving if incoming.text and incoming.is_by_mute_bot])
    bodies = tuple([incoming.text for incoming in arriving if incoming.text and not incoming.origin.comment])
    pulls = tuple(
        [incoming.text for incoming in arriving if incoming.text and _is_pull_description(incoming, inbound, state)]
    )
    for incoming in arriving:
        text_ids.update((incoming.text, incoming.before, incoming.replaced, incoming.bot_text))
        if incoming.text is not None and (not incoming.is_by_mute_bot or incoming.text in (*plans, *pulls)):
            parse.append((incoming.text, _get_comparable_known_text(incoming)))
        if incoming.replaced is not None and not incoming.is_by_mute_bot:
            parse.append((incoming.replaced, None))
    thread_grammar = get_thread_grammar(state, app, get_repository_and_installation(inbound, state)[0])
    return TextRequest(
        texts=tuple(sorted(filter(None, text_ids))),
        parse=tuple(parse),
        grammar=thread_grammar,
        spoken=arriving,
        plans=plans,
        mute=mute,
        bodies=bodies,
        pulls=pulls,
    )


def _may_be_plan(text: IncomingText, inbound: Inbound, state: State) -> bool:
    """Return whether ``text`` is the description of an issue or a master issue, and so may list work.

    The checkboxes in the description of an ordinary pull request are a form, and not a plan.
    """
    if text.origin.comment:
        return False
    item = get_inbound_item(inbound) or state.items.get(text.origin.item)
    return item is not None and (item.kind is ItemKind.ISSUE or item.id in find_master_issues(state))


def _is_pull_description(text: IncomingText, inbound: Inbound, state: State) -> bool:
    if text.origin.comment:
        return False
    item = get_inbound_item(inbound) or state.items.get(text.origin.item)
    return item is not None and item.kind is ItemKind.PULL_REQUEST


def build_situation_if_current(
    cause: str, inbound: Inbound, observed: DecisionObservations, state: State, parsed_texts: ParsedTexts
) -> Situation | None:
    """Build the situation for ``inbound``, or return None if the state changed so that ``parsed_texts`` no longer fit.

    After None, the caller must gather again.
    """
    request = build_text_request(inbound, state, observed.app)
    if request.texts and not request.is_equivalent_to(parsed_texts.text_request):
        return None  # a text or a name came, went or was hidden while the texts were read
    return build_situation(cause, inbound, observed, state, replace(parsed_texts, text_request=request))


def build_situation(
    cause: str, inbound: Inbound, observed: DecisionObservations, state: State, parsed_texts: ParsedTexts
) -> Situation:
    """Build the situation for ``inbound``, from a state that has not changed since ``parsed_texts`` were read.

    If the state may have changed, use :func:`build_situation_if_current`.
    """
    arriving = parsed_texts.text_request.spoken
    updates = []
    equal_texts = _map_if_equal(*_get_titles_to_compare(inbound, state), parsed_texts.contents)
    for incoming in arriving:
        if incoming.before is not None:
            equal_texts |= _map_if_equal(incoming.text, incoming.before, parsed_texts.contents)
        if (update := find_text_update(incoming, parsed_texts, observed)) is not None:
            updates.append(update)
    restores = edit_conflict.find_lost_edits(inbound, state, observed.app.user, parsed_texts.contents)
    pulls = read_pull_clues(inbound, state, parsed_texts.contents, parsed_texts.pull_parser)
    return Situation(
        cause=cause,
        observed=observed,
        known=state,
        heard=tuple(updates),
        kept=equal_texts,
        lost=restores,
        pulls=tuple(pulls),
    )


def _map_if_equal(new: TextId | None, old: TextId | None, contents: Mapping[TextId, str]) -> dict[TextId, TextId]:
    """Return ``{new: old}`` if both texts have the same words, or else an empty mapping."""
    if new is None or old is None or new not in contents:
        return {}
    return {new: old} if contents[new] == contents.get(old) else {}


def find_text_update(
    incoming: IncomingText, parsed_texts: ParsedTexts, observed: DecisionObservations | None = None
) -> TextUpdate | None:
    """Return the links and commands that are new in ``incoming``, or None if nothing relevant is new.

    ``observed`` is None while it is still being gathered.
    """
    parsed = parsed_texts.results.get(incoming.text, EMPTY_PARSED_TEXT) if incoming.text else EMPTY_PARSED_TEXT
    if incoming.unrecorded and parsed == EMPTY_PARSED_TEXT:
        return None
    contents = parsed_texts.contents
    placed = _find_added_commands(incoming, parsed, parsed_texts)
    commands = parsed.placed
    is_current = is_text_new(incoming, contents) and (
        observed is None or _has_same_words(incoming, contents) or not _is_overtaken(incoming, observed)
    )
    if not is_current and not placed:
        return None
    claims = parsed.claims if is_current else ()
    if (claims, placed) != (parsed.claims, parsed.placed):
        parsed = replace(parsed, claims=claims, placed=placed)
    return TextUpdate(incoming, parsed, is_current, commands, _has_same_words(incoming, contents))


def _find_added_commands(
    incoming: IncomingText, parsed: ParsedText, parsed_texts: ParsedTexts
) -> tuple[ParsedLine, ...]:
    """Return the commands that the writer added. An edit adds none if the text before it is unknown.

    An old line that only becomes a command because the text around it changed is reported as a mistake, since
    its writer expects an answer.
    """
    if not incoming.commands or not parsed.placed:
        return ()
    if incoming.listed:  # Nobody knows who wrote which line, or when.
        mistake = CommandMistake(MistakeKind.EDITED_UNREAD, 0, 0)
        return tuple(replace(placed, command=mistake) for placed in parsed.placed)
    if not incoming.edited:
        return parsed.placed
    new_content = parsed_texts.contents.get(incoming.text) if incoming.text is not None else None
    old_content = parsed_texts.contents.get(incoming.replaced) if incoming.replaced is not None else None
    if new_content is None or old_content is None or incoming.replaced is None:
        return ()
    old_commands = parsed_texts.results[incoming.replaced].placed
    commands_of_new_lines = find_added_commands(parsed.placed, new_content, old_content)
    added_commands = drop_items_listed_before(commands_of_new_lines, old_commands)
    old_keys = {placed.key for placed in old_commands}
    if not incoming.has_other_author:
        added_commands += find_reworded_feedback(parsed.placed, old_commands)
    commands = tuple(
        placed if placed in added_commands else replace(placed, command=_build_not_added_mistake(placed))
        for placed in parsed.placed
        if placed in added_commands or placed.key not in old_keys
    )
    # An editor answers for a command's own line, and not for the lines around it.
    return tuple(replace(placed, remark=None) for placed in commands) if incoming.has_other_author else commands


def _build_not_added_mistake(placed: ParsedLine) -> CommandMistake:
    """Return the mistake for an old line that became a command only because an edit changed the text around it."""
    return CommandMistake(MistakeKind.NOT_ADDED, placed.start, min(placed.end, placed.start + MAX_QUOTE_CHARS))


def is_text_new(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Return whether the words at the text's origin changed, or their author did. An erased text is never new."""
    if incoming.text is not None and incoming.text not in contents:
        return False
    if not _has_same_words(incoming, contents):
        return not incoming.late or _reveals_bot_as_writer(incoming, contents)
    return incoming.owed or _is_revert_to_known_words(incoming, contents)


def _reveals_bot_as_writer(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Tell whether a late webhook shows that the known words, which passed for a person's, are a bot's."""
    bots_words = contents.get(incoming.bot_text) if incoming.bot_text else ""
    known_words = contents.get(incoming.before) if incoming.before else ""
    return incoming.displaced and bots_words == known_words


def _is_revert_to_known_words(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Return whether an edit reverted a comment to the known words.

    Such an edit counts as new, so that the webhook of the reverted edit is recognized as late.
    """
    replaced = contents.get(incoming.replaced) if incoming.replaced is not None else None
    new_content = contents[incoming.text] if incoming.text is not None else ""
    return incoming.newer and replaced not in (None, new_content)


def _has_same_words(incoming: IncomingText, contents: Mapping[TextId, str]) -> bool:
    """Return whether ``incoming`` has the same words as the text that was known at its origin."""
    new = contents[incoming.text] if incoming.text is not None else ""
    old = contents.get(incoming.before, "") if incoming.before is not None else ""
    return new == old


def _is_overtaken(incoming: IncomingText, observed: DecisionObservations) -> bool:
    """Return whether ``incoming`` is out of date although its time does not show that.

    This is so if two changes had the same second, and GitHub still showed the text that was known before.
    """
    if incoming.origin.comment:
        return incoming.origin.comment == observed.overtaken
    return any(
        fetched_item.item is not None
        and fetched_item.item.id == incoming.origin.item
        and fetched_item.item.body == incoming.before
        for fetched_item in observed.items
    )


def _get_titles_to_compare(inbound: Inbound, state: State) -> tuple[TextId | None, TextId | None]:
    """Return the ids of the item's new and known title, or two Nones if their words are not needed."""
    item = get_inbound_item(inbound)
    known_item = state.items.get(item.id) if item else None
    if item is None or known_item is None:
        return None, None
    # Of two versions of one second, GitHub is asked which holds. The title in its answer must not look like an edit.
    may_be_fetched = item.updated_at == known_item.updated_at and item != known_item
    return (item.title, known_item.title) if may_be_fetched or item.title != known_item.title else (None, None)


def _get_comparable_known_text(incoming: IncomingText) -> TextId | None:
    """Return the known text that makes parsing ``incoming`` unnecessary if both are equal, or None to parse
    it anyway.
    """
    return None if incoming.commands or incoming.owed else incoming.before
