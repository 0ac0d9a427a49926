"""Reads the keys that all three kinds of configuration files have, and collects every mistake in a file."""

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from bot.config.document import Entry, Mistake
from bot.config.values import QUOTED, quoted
from bot.record.policy import Alias, FileKind, Levels, RelationWords
from bot.text.mentions import parse_reference
from bot.text.relations import (
    build_grammar,
    get_canonical_word,
    get_default_relation_words,
    normalize_words,
)
from bot.vocabulary import CheckLevel, IssueRef, Language, Relation, RepoName

SHARED = (
    *("repositories", "master_issues", "relation_words"),
    *("blocked_label", "language", "checks", "propose_updates"),
    *("hold_labels", "notify_when_free", "close_issues"),
)
"""The keys that each kind of file may have."""
SERVER_ONLY = (
    "owners",
    "select",
    "trust",
    "trust_same_readers",
    "share_code",
    "merge",
    "adopted",
    "agents",
    "people",
    "agent_rules",
)
"""These give power, so only who runs ecos may set them."""
KEYS = {
    FileKind.SERVER: (*SERVER_ONLY, *SHARED),
    FileKind.OWNER: SHARED,
    FileKind.REPOSITORY: SHARED,
}
DEFAULT = "default"
LONGEST_LABEL = 50
NOWHERE = RepoName("", "")
_NOT_PLAIN = re.compile(r"[^a-z0-9._-]+")
_NONE = ("no", "off", "false", "0")
"""What people write behind a repository that has no short names."""
_NUMBER = re.compile(r"[1-9][0-9]{0,9}", re.ASCII)
_TAKEN = (
    "means another repository already, by the file of the server or of the owner, which come first: "
    "choose another short name"
)
_FORMS = {
    FileKind.SERVER: ("owner/name", "owner/name#number", "[gerivdb/WAZAA#29]"),
    FileKind.OWNER: ("owner/name or name", "name#number", "[WAZAA#29]"),
    FileKind.REPOSITORY: ("owner/name or name", "#number", '["#29"]'),
}
"""How each kind of file names repositories and issues, with an example."""


class FileKeys:
    """``home``: the repository that the file is in, for what short forms leave out. The server's file is in none.

    Each method reads the value of a key, and leaves out the parts that are in ``mistakes`` afterwards. ``doubts`` are
    about what is allowed and has no effect.
    """

    def __init__(self, document: Entry, kind: FileKind, home: RepoName = NOWHERE) -> None:
        self.mistakes: list[Mistake] = []
        self.doubts: list[Mistake] = []
        self._kind = kind
        self._home = home
        self.table = {key: Entry(None, document.source, key) for key in KEYS[kind]}
        such_as = "owners: [gerivdb]" if kind is FileKind.SERVER else "language: en"
        with self.caught():
            for key, value in document.named(such_as):
                with self.caught():
                    self.table[known_key(key, value, KEYS[kind])] = value

    @contextmanager
    def caught(self) -> Iterator[None]:
        """Collects the mistake that ends its block."""
        try:
            yield
        except Mistake as mistake:
            self.mistakes.append(mistake)

    def names(self, key: str) -> tuple[str, ...]:
        found = []
        with self.caught():
            for one in self.table[key].rows("[gerivdb]"):
                with self.caught():
                    found.append(one.text())
        return tuple(found)

    def aliases(self, taken: Sequence[Alias] = ()) -> tuple[Alias, ...]:
        """Each repository with its own name, too. ``taken``: those of the files that come first."""
        found: list[Alias] = []
        own: dict[str, RepoName] = {}
        before = {row.alias.casefold(): row.repo for row in reversed(taken)}
        with self.caught():
            for written, names in self.table["repositories"].named("gerivdb/WAZAA: [wz]"):
                with self.caught():
                    repo = self.repository(written, names)
                    rows = () if str(names.value).casefold() in _NONE else names.rows("[wz]")
                    for alias in (repo.name, *(one.text() for one in rows)):
                        _check_readable(alias, names)
                        other = own.setdefault(alias.casefold(), repo)
                        if other.casefold() != repo.casefold():
                            raise names.mistake(f"{alias!r} names both {other} and {repo}")
                        found.append(Alias(alias, repo))
                        if before.get(alias.casefold(), repo).casefold() != repo.casefold():
                            self.doubts.append(names.mistake(f"{alias!r} {_TAKEN}"))
        return tuple(found)

    def masters(self) -> tuple[IssueRef, ...]:
        found = []
        with self.caught():
            for one in self.table["master_issues"].rows(_FORMS[self._kind][2]):
                with self.caught():
                    found.append(self._issue(one))
        return tuple(found)

    def words(self) -> tuple[RelationWords, ...]:
        found = []
        with self.caught():
            for words, meaning in self.table["relation_words"].named("leans on: depends-on"):
                with self.caught():
                    one = _relation_words(words, meaning)
                    # The server's file is exempt, so that one that was accepted before stays valid.
                    if self._kind is not FileKind.SERVER:
                        _check_new(one, meaning)
                    found.append(one)
        return tuple(found)

    def language(self) -> Language | None:
        written = self.table["language"]
        with self.caught():
            if written.value is not None:
                return written.one_of(Language)
        return None

    def flag(self, key: str) -> bool | None:
        with self.caught():
            if self.table[key].value is not None:
                return self.table[key].flag()
        return None

    def blocked_label(self) -> str | None:
        """As written: on GitHub, the label may have quotes."""
        written = self.table["blocked_label"]
        with self.caught():
            if written.is_flag():
                raise written.mistake(
                    f"{written.value} may mean no label, or one of this name: remove the line, or quote the name"
                )
            if written.value is not None:
                name = written.text()
                # The server's file is exempt, so that one that was accepted before stays valid.
                if len(name) > LONGEST_LABEL and self._kind is not FileKind.SERVER:
                    raise written.mistake(f"GitHub takes at most {LONGEST_LABEL} characters")
                return str(written.value)
        return None

    def hold_labels(self) -> tuple[str, ...] | None:
        """An empty list is no hold label at all."""
        written = self.table["hold_labels"]
        found = []
        with self.caught():
            for one in written.rows('[wontfix, "on hold"]'):
                with self.caught():
                    if len(name := one.text()) > LONGEST_LABEL:
                        raise one.mistake(f"GitHub takes at most {LONGEST_LABEL} characters")
                    found.append(name)
        return None if written.value is None else tuple(found)

    def levels(self) -> Levels:
        """One level for all repositories, or a mapping of repositories and ``default``."""
        written = self.table["checks"]
        default = None
        named = []
        with self.caught():
            if written.value is None:
                return Levels()
            if not isinstance(written.value, dict):
                return Levels(written.one_of(CheckLevel))
            if self._kind is FileKind.REPOSITORY:
                raise written.misplaced(
                    "write one level, for this repository, such as checks: gate"
                )
            for name, level in written.named("{default: advise, gerivdb/WAZAA: gate}"):
                with self.caught():
                    if name.casefold() == DEFAULT:
                        default = level.one_of(CheckLevel)
                    else:
                        repo = self._own(self.repository(name, level), level)
                        named.append((repo, level.one_of(CheckLevel)))
        return Levels(default, tuple(named))

    def repository(self, written: str, entry: Entry) -> RepoName:
        """The repository of this name; in a repository's file, its owner may be left out."""
        owner, slash, name = map(str.strip, written.rpartition("/"))
        if self._kind is not FileKind.SERVER and not slash:
            owner = self._home.owner
        elif not owner:
            name = ""
        if not name or "/" in owner:
            raise entry.mistake(f"{quoted(written)} is not {_FORMS[self._kind][0]}")
        return RepoName(owner, name)

    def _issue(self, one: Entry) -> IssueRef:
        written = one.text()
        repo, _, number = map(str.strip, written.rpartition("#"))
        if not _NUMBER.fullmatch(number) or not (repo or self._kind is FileKind.REPOSITORY):
            raise one.mistake(f"{quoted(written)} is not {_FORMS[self._kind][1]}")
        named = self.repository(repo, one) if repo else self._home
        return IssueRef(self._own(named, one), int(number))

    def _own(self, repo: RepoName, entry: Entry) -> RepoName:
        """``repo``, if the file may decide about it. Raises Mistake."""
        home = self._home.casefold()
        named = repo.casefold()
        if self._kind is FileKind.SERVER or not home.owner:
            return repo
        if named.owner != home.owner:
            raise entry.mistake(
                f"{repo} belongs to another owner: name it in the `ecosystem.yml` of that owner's `.github` repository"
            )
        if self._kind is FileKind.REPOSITORY and named != home:
            raise entry.mistake(
                f"{repo} is another repository: name it in its own `.github/ecos.yml`, "
                "or in the owner's `ecosystem.yml`"
            )
        return repo


def known_key(key: str, value: Entry, known: Sequence[str]) -> str:
    """``key``, if it is among the ``known`` ones. Raises Mistake."""
    if key in known:
        return key
    if key in SERVER_ONLY:
        raise value.misplaced(
            "only the server's file may say this: remove it here, and ask whoever runs ecos to set it there"
        )
    raise value.misplaced(f"unknown key {key!r}; known are {', '.join(known)}")


def _check_readable(alias: str, entry: Entry) -> None:
    """Raise Mistake if ``alias#1`` would be read as another item, or as none."""
    seen = parse_reference(f"{alias}#1", 0, build_grammar(aliases=(alias,)))
    if seen is None or (seen.owner, seen.repo) != (None, alias):
        plain = _NOT_PLAIN.sub("-", normalize_words(alias[:QUOTED])).strip("-")
        such = f", such as {plain!r}" if plain else ""
        raise entry.mistake(
            f"{quoted(alias)} is not read in commands and plain texts: take letters, digits, '.', '_' "
            f"and '-', at most 100{such}"
        )


def _check_new(one: RelationWords, entry: Entry) -> None:
    """Raise Mistake if ecos's own words would mean another relation, also in commands."""
    known = get_default_relation_words().get(normalize_words(one.words))
    if known is not None and (known.relation, known.inverse) != (one.relation, one.inverse):
        meaning = get_canonical_word(known.relation, known.inverse)
        raise entry.mistake(f"these words mean {meaning} everywhere: choose others")


def _relation_words(words: str, meaning: Entry) -> RelationWords:
    row = {"relation": meaning}
    known = ("relation", "inverse")
    if isinstance(meaning.value, dict):
        rows = meaning.named("{relation: depends-on, inverse: true}")
        row = {known_key(key, value, known): value for key, value in rows}
    inverse = "inverse" in row and row["inverse"].flag()
    return RelationWords(words, row.get("relation", meaning).one_of(Relation), inverse)
