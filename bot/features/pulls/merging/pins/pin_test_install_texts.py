"""Words the packages and files that a test install or a move of pins has found, for readers who may see that code."""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language, RepoId
from bot.features.pulls.merging.request.arguments import PinSideEffect
from bot.orchestrator.say.audience import Audience
from bot.record.pins import PackageChange, PinTestInstall
from bot.state.feature_tables.merges import MergeCause, RequestedPull
from bot.state.feature_tables.pull_tests import find_pin_result, get_pull_tests
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown, MessageTemplates, TemplateMacros

_TEXTS = MessageTemplates(__file__)
_MAX_NAME_CHARS = 300
MAX_LISTED_UPGRADES = 8
MAX_NAMES_IN_THREAD = 40


def list_pin_repos(pull: IssueId, state: State) -> set[RepoId]:
    """List the repositories from whose files the names about the pins of ``pull`` may come."""
    results = get_pull_tests(pull, state).results
    libraries = {unmerged_library.pin.repo for result in results for unmerged_library in result.unmerged_libraries}
    return {pull.repo, *libraries} if libraries else set()


class PinReader(Record):
    """Whoever reads about pins."""

    audience: Audience
    language: Language
    readable: Collection[RepoId] | None = None
    """The repositories whose code a viewer of the dashboard may read. For others, ``audience`` says that."""

    @property
    def say(self) -> TemplateMacros:
        return _TEXTS[self.language]

    def may_see_names(self, pull: IssueId) -> bool:
        return all(map(self._may_read_code, {pull.repo, *list_pin_repos(pull, self.audience.state)}))

    def quote_names(self, names: Iterable[str]) -> Markdown:
        return self.join_entries([_quote(name) for name in names])

    def join_entries(self, entries: Sequence[Markdown], omitted_count: int = 0) -> Markdown:
        shown = entries[:MAX_NAMES_IN_THREAD] if self.audience.where else entries
        return self.say.entries(shown=Markdown(", ").join(shown), more=omitted_count + len(entries) - len(shown))

    def _may_read_code(self, repo: RepoId) -> bool:
        return self.audience.may_read_code(repo) and (self.readable is None or repo in self.readable)


def list_pin_side_effects(
    requested: RequestedPull, reader: PinReader, *, in_full: bool = False
) -> tuple[PinSideEffect, ...]:
    """List what the move does besides moving the pins. Only a list ``in_full`` has every plain upgrade."""
    test_install = requested.test_install or PinTestInstall()
    say = reader.say
    name = str(get_issue_ref(reader.audience.state, requested.pull))
    side_effects: list[PinSideEffect] = []
    if reader.may_see_names(requested.pull):
        side_effects += _list_new_sources(test_install.changes, reader)
        if changes := _describe_changes(test_install.changes, name, reader, in_full=in_full):
            side_effects.append(PinSideEffect(str(changes)))
        if test_install.stale_files:
            side_effects.append(_warn(say.stale_files_announced(files=reader.quote_names(test_install.stale_files))))
    elif test_install.changes or test_install.stale_files:
        has_new_source = any(change.has_new_source for change in test_install.changes)
        side_effects.append(
            _warn(
                say.findings_hidden(
                    name=name, is_comment=reader.audience.where is not None, has_new_source=has_new_source
                )
            )
        )
    if test_install.needs_review:
        side_effects.append(_warn(say.pin_review_announced()))
    return tuple(side_effects)


def name_unshown_side_effects(requested: RequestedPull, reader: PinReader) -> Markdown:
    """Return the sentence that names what a new test install has found, if that has stopped the merge."""
    note = requested.note
    if note and note.cause is MergeCause.PINS_CHANGED and note.names and reader.may_see_names(requested.pull):
        return reader.say.unshown_findings(names=reader.quote_names(note.names))
    return Markdown("")


def describe_moved_pins(pull: IssueId, reader: PinReader) -> Markdown:
    """Return the sentence that names the pins which ecos has moved in ``pull``, if it has moved any."""
    audience = reader.audience
    results = get_pull_tests(pull, audience.state).results
    targets = {pin.package: pin.target for result in results for pin in result.moved_pins}
    if not (targets and all(map(audience.can_name_repo, list_pin_repos(pull, audience.state)))):
        return Markdown("")
    moves = [Markdown(" → ").join((_quote(package), _quote(_shorten(target)))) for package, target in targets.items()]
    return reader.say.pins_moved(moves=reader.join_entries(moves) if reader.may_see_names(pull) else "")


def describe_old_pins(pull: IssueId, reader: PinReader) -> Markdown:
    """Return the sentences that name the pins and files which a merged pull request has left at the old version."""
    audience = reader.audience
    result = find_pin_result(pull, audience.state)
    if result is None:
        return Markdown("")
    has_names = reader.may_see_names(pull)
    sentences = []
    for library in filter(audience.can_name_repo, dict.fromkeys(pin.repo for pin in result.kept_pins)):
        packages = (f"{pin.package} {_shorten(pin.current)}" for pin in result.kept_pins if pin.repo == library)
        sentence = reader.say.pin_kept(
            dependent=audience.render_repo_name(pull.repo),
            library=audience.render_repo_name(library),
            packages=reader.quote_names(packages) if has_names else "",
        )
        sentences.append(sentence)
    if result.stale_files:
        files = reader.quote_names(result.stale_files) if has_names else ""
        sentences.append(reader.say.stale_files_left(dependent=audience.render_repo_name(pull.repo), files=files))
    return Markdown(" ").join(sentences)


def _list_new_sources(changes: Sequence[PackageChange], reader: PinReader) -> Iterator[PinSideEffect]:
    moved = [change for change in changes if change.has_new_source]
    for source in sorted({change.source for change in moved}):
        packages = sorted({change.package for change in moved if change.source == source})
        yield _warn(reader.say.new_source(source=_quote(source), packages=reader.quote_names(packages)))


def _describe_changes(changes: Sequence[PackageChange], name: str, reader: PinReader, *, in_full: bool) -> Markdown:
    """Name each package with its old and new versions. The plain upgrades come last."""
    versions: dict[str, tuple[set[str], set[str]]] = {}
    for change in changes:
        old, new = versions.setdefault(change.package, (set(), set()))
        (old if change.is_removed else new).add(change.version)
    upgrades: list[Markdown] = []
    others: list[Markdown] = []
    for package, (old, new) in sorted(versions.items()):
        if old == new == {""}:  # A library, of which only the source changes.
            continue
        kind = "new" if not old else "removed" if not new else "same" if old == new else "upgrade"
        entry = reader.say.package_change(
            package=_quote(package), kind=kind, old=_quote_versions(old), new=_quote_versions(new)
        )
        (upgrades if kind == "upgrade" else others).append(entry)
    omitted_count = 0 if in_full else len(upgrades[MAX_LISTED_UPGRADES:])
    entries = [*others, *upgrades[: len(upgrades) - omitted_count]]
    if not entries:
        return Markdown("")
    is_long = not in_full and len(versions) > MAX_LISTED_UPGRADES
    return reader.say.packages_change(entries=reader.join_entries(entries, omitted_count), name=name, is_long=is_long)


def _warn(words: Markdown) -> PinSideEffect:
    return PinSideEffect(str(words), is_warning=True)


def _quote(name: str) -> Markdown:
    return Markdown(quote_as_code(name, _MAX_NAME_CHARS))


def _quote_versions(versions: Iterable[str]) -> Markdown:
    return Markdown(" / ").join(_quote(_shorten(version)) for version in sorted(versions) if version)


def _shorten(version: str) -> str:
    return version[:12] if re.fullmatch("[0-9a-f]{40}", version) else version
