"""Sorts what a look has found for a script or a copy, and tells it to a person. Pure."""

import re
from collections.abc import Iterable, Iterator, Sequence
from operator import attrgetter

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId
from bot.features.plans.drafts.comment_check import find_text_flaw
from bot.orchestrator.say.audience import Audience
from bot.record.previews import ChangePreview, CopyState, NamedPaths, Sighting
from bot.text.bot_address import is_hidden_character
from bot.text.equal_diffs import group_equal
from bot.text.escape import format_code_block, format_inline_code
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
MAX_DIFF_CHARS = 6_000
MAX_CHARS_OF_ALL_DIFFS = 20_000
"""The room for diffs in a draft. The review shows each of them whole."""
MAX_CHARS_OF_ALL_PATHS = 5_000
_GIT_HEADER = re.compile(r"index [0-9a-f]+\.\.")
_STARTS_OF_INVISIBLE_MARKUP = re.compile(r"(?<=<)(?=[!?])|(?<=\])(?=:)|(?<=\[\])(?=\()")


class Survey(Record):
    """What a script or a copy would do in the repositories that were chosen for it."""

    look: ChangePreview
    unseen: tuple[RepoId, ...] = ()
    """The repositories that are left out, since code would reach readers who may not see it."""
    forbidden: tuple[RepoId, ...] = ()
    """Those that were not looked at, since the person who asked may not write there."""
    is_for_existing_copies: bool = False
    """Whether it is a copy for only those repositories that have its path."""

    @property
    def repos(self) -> list[RepoId]:
        """The repositories that the change is for. One whose look has failed is not known to have a copy."""
        return [row.repo for row in self.look.sightings if not (row.fault and self.is_for_existing_copies)]

    @property
    def safe_changes(self) -> list[Sighting]:
        """The changes that lose nothing which somebody wrote in a copy."""
        changes = (sighting for sighting in self.look.sightings if sighting.change and not sighting.fault)
        return [sighting for sighting in changes if sighting.copy_state is not CopyState.CHANGED]

    @property
    def changed_copies(self) -> list[Sighting]:
        return self.list_copies(CopyState.CHANGED)

    @property
    def edited_copies(self) -> list[Sighting]:
        """Those of ``changed_copies`` that do not only lack removed files."""
        return [sighting for sighting in self.changed_copies if sighting.change]

    @property
    def copies_to_tick(self) -> list[Sighting]:
        """The copies with local changes. Those that only lack removed files may be among ``safe_changes`` too."""
        return [*self.changed_copies, *(row for row in self.safe_changes if row.removed.count)]

    @property
    def failures(self) -> list[Sighting]:
        return [sighting for sighting in self.look.sightings if sighting.fault]

    @property
    def has_changes(self) -> bool:
        return bool(self.safe_changes or self.changed_copies)

    def list_copies(self, state: CopyState) -> list[Sighting]:
        return [sighting for sighting in self.look.sightings if sighting.copy_state is state and not sighting.fault]


def describe_survey(survey: Survey, audience: Audience) -> Iterator[Markdown]:
    """Yield a paragraph on what would change where, and then, once each, the diffs that a person must judge."""
    say = TEXTS[audience.language]
    source = survey.look.source
    if source:
        repository = audience.render_repo_name(source.repo)
        yield say.copies_compared(path=source.path, repository=repository, commit=source.commit[:7])
        groups = {state.value: _list_repos(survey.list_copies(state)) for state in CopyState}
        # A copy that only lacks removed files is named with those.
        groups[CopyState.CHANGED.value] = _list_repos(survey.edited_copies)
    else:
        yield say.script_tried()
        idle = (sighting for sighting in survey.look.sightings if not (sighting.change or sighting.fault))
        groups = {"changes": _list_repos(survey.safe_changes), "idle": _list_repos(idle)}
    groups |= {"failed": _list_repos(survey.failures), "unseen": [*survey.unseen], "forbidden": [*survey.forbidden]}
    rows = (
        say.group(outcome=outcome, names=_join_names(repos, audience), count=len(repos))
        for outcome, repos in groups.items()
        if repos
    )
    if any(groups.values()):
        yield Markdown("\n").join(rows)
    yield from _describe_paths(survey.look.sightings, audience)
    # A copy that is only behind gets what the source's history has, so its diff can wait for the review.
    yield from _describe_diffs(survey.edited_copies if source else survey.safe_changes, audience)


def describe_tick(sighting: Sighting, audience: Audience) -> Markdown:
    """Say why the entry for a copy with local changes is not ticked, and what a tick does."""
    say = TEXTS[audience.language]
    name = audience.render_repo_name(sighting.repo)
    is_edited = sighting.copy_state is CopyState.CHANGED and bool(sighting.change)
    sentences = [say.changed_locally(name=name) if is_edited else say.removed_locally(name=name)]
    if sighting.removed.count:
        sentences.append(say.comes_back(paths=_render_paths(sighting.removed, audience)))
    return Markdown(" ").join(sentences)


def _describe_paths(sightings: Sequence[Sighting], audience: Audience) -> Iterator[Markdown]:
    """Name the files that repositories have removed, have under an earlier name, or cannot run."""
    say = TEXTS[audience.language]
    topics = (
        (say.removed, attrgetter("removed")),
        (say.moved, attrgetter("moved")),
        (say.given_bit, attrgetter("paths_given_bit")),
        (say.given_lf, attrgetter("paths_given_lf")),
    )
    rows = [
        (sentence, group, get_paths(group[0]))
        for sentence, get_paths in topics
        for group in group_equal((row for row in sightings if get_paths(row).count), get_paths)
    ]
    room = MAX_CHARS_OF_ALL_PATHS
    for sentence, group, named in rows:
        paths = _render_paths(named, audience)
        room -= len(paths)
        if room < 0:
            paths = say.path_count(count=named.count)
        yield sentence(names=_join_names(_list_repos(group), audience), paths=paths)


def _render_paths(named: NamedPaths, audience: Audience) -> Markdown:
    shown = Markdown(", ".join(format_inline_code(_reveal_markup(path)) for path in named.paths))
    return TEXTS[audience.language].paths(shown=shown, rest=named.count - len(named.paths))


def _describe_diffs(changes: Sequence[Sighting], audience: Audience) -> Iterator[Markdown]:
    say = TEXTS[audience.language]
    room = MAX_CHARS_OF_ALL_DIFFS
    left_out = 0
    for group in group_equal(changes, lambda sighting: sighting.change):
        block = _render_diff(group[0].diff)
        if len(block) > room or find_text_flaw(block):
            left_out += 1
            continue
        room -= len(block)
        loses_changes = group[0].copy_state is CopyState.CHANGED
        yield say.diff_heading(names=_join_names(_list_repos(group), audience), loses_changes=loses_changes)
        yield Markdown(block)
    if left_out:
        yield say.more_diffs(count=left_out)


def _render_diff(diff: str) -> str:
    """Render a diff as a block of code."""
    lines = (line for line in diff.replace("\r\n", "\n").rstrip("\n").split("\n") if not _GIT_HEADER.match(line))
    text = "\n".join(lines)
    if len(text) > MAX_DIFF_CHARS:
        text = f"{text[:MAX_DIFF_CHARS]}\n…"
    return format_code_block(_reveal_markup(text), "diff")


def _reveal_markup(text: str) -> str:
    """Give a backslash to all in ``text`` that could hide something, which a draft may not do."""
    text = "".join(ascii(character)[1:-1] if _is_unprintable(character) else character for character in text)
    return _STARTS_OF_INVISIBLE_MARKUP.sub(r"\\", text)


def _is_unprintable(character: str) -> bool:
    return character == "\r" or is_hidden_character(character)


def _list_repos(sightings: Iterable[Sighting]) -> list[RepoId]:
    return [sighting.repo for sighting in sightings]


def _join_names(repos: Iterable[RepoId], audience: Audience) -> Markdown:
    return Markdown(", ").join(map(audience.render_repo_name, repos))
