"""Reads the keys that all three kinds of configuration files have, and collects every mistake in a file."""

import re
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from enum import StrEnum

from bot.basics.vocabulary import CheckLevel, IssueRef, Language, Relation, RepoName
from bot.config.document import ConfigMistake, Entry
from bot.config.key_table import KEYS_BY_FILE_KIND, MAX_LABEL_LENGTH, RELATION_KEYS, SERVER_ONLY_KEYS, Keys
from bot.config.values import MAX_QUOTED_CHARS, quote_for_error
from bot.record.policy import Alias, CustomRelationPhrase, FileKind, Levels
from bot.text.mentions import parse_single_item_reference
from bot.text.relations import (
    build_grammar_settings,
    get_canonical_relation_word,
    get_default_relation_words,
    normalize_words,
)

DEFAULT_CHOICE_KEY = "default"
NO_REPOSITORY = RepoName("", "")
"""The placeholder for the repository of a file that is in none, or whose repository is not known."""
_NON_ALIAS_CHARACTERS = re.compile(r"[^a-z0-9._-]+")
_NO_ALIASES_WORDS = ("no", "off", "false", "0")
"""The words that people write after a repository to say that it has no short names."""
_ISSUE_NUMBER = re.compile(r"[1-9][0-9]{0,9}", re.ASCII)
_ALIAS_TAKEN_ADVICE = (
    "means another repository already, by the file of the server or of the owner, which come first: "
    "choose another short name"
)
_NAME_FORMATS = {
    FileKind.SERVER: ("owner/name", "owner/name#number", "[acme/api#29]"),
    FileKind.OWNER: ("owner/name or name", "name#number", "[api#29]"),
    FileKind.REPOSITORY: ("owner/name or name", "#number", '["#29"]'),
}
"""For each kind of file, the format of a repository's name, the format of an issue's name, and an example."""


class ConfigFileReader:
    """Parses the top-level keys of one configuration file, and collects mistakes instead of raising them.

    Each method for a key returns its value without the invalid parts, which it reports in ``mistakes``.
    ``own_repository`` is the repository that the file is in, and supplies what short forms of names leave
    out. The server's file is in no repository.
    """

    def __init__(self, document: Entry, kind: FileKind, own_repository: RepoName = NO_REPOSITORY) -> None:
        self.mistakes: list[ConfigMistake] = []
        self.doubts: list[ConfigMistake] = []
        """Warnings about settings that are allowed but have no effect."""
        self._kind = kind
        self._own_repository = own_repository
        self.table = {key: Entry(None, document.source, key) for key in KEYS_BY_FILE_KIND[kind]}
        """The entry of each key that this kind of file may have. Its value is None if the file lacks the key."""
        example = "owners: [acme]" if kind is FileKind.SERVER else "language: en"
        with self.collect_mistake():
            for key, value in document.iter_mapping(example):
                with self.collect_mistake():
                    self.table[require_known_key(key, value, KEYS_BY_FILE_KIND[kind])] = value

    @contextmanager
    def collect_mistake(self) -> Iterator[None]:
        """Catch a ConfigMistake that ends the ``with`` block, and add it to ``mistakes``."""
        try:
            yield
        except ConfigMistake as mistake:
            self.mistakes.append(mistake)

    def parse_names(self, key: str) -> tuple[str, ...]:
        """Return the list of names under ``key``."""
        names = []
        with self.collect_mistake():
            for entry in self.table[key].iter_list("[acme]"):
                with self.collect_mistake():
                    names.append(entry.parse_name())
        return tuple(names)

    def parse_aliases(self, earlier_aliases: Sequence[Alias] = ()) -> tuple[Alias, ...]:
        """Return the short names under ``repositories``, including each repository's own name.

        ``earlier_aliases`` are those of the files that take precedence. One that this file uses for another
        repository causes a warning.
        """
        aliases: list[Alias] = []
        repo_by_alias: dict[str, RepoName] = {}
        earlier_repo_by_alias = {earlier.alias.casefold(): earlier.repo for earlier in reversed(earlier_aliases)}
        with self.collect_mistake():
            for repo_text, entry in self.table["repositories"].iter_mapping("acme/api: [backend]"):
                with self.collect_mistake():
                    repo = self.parse_repository(repo_text, entry)
                    alias_entries = () if str(entry.value).casefold() in _NO_ALIASES_WORDS else entry.iter_list("[wz]")
                    for alias in (repo.name, *(alias_entry.parse_name() for alias_entry in alias_entries)):
                        _check_alias_is_parsable(alias, entry)
                        first_repo = repo_by_alias.setdefault(alias.casefold(), repo)
                        if first_repo.casefold() != repo.casefold():
                            raise entry.build_mistake(
                                f"{alias!r} names both {first_repo} and {repo}", "alias-twice", alias
                            )
                        aliases.append(Alias(alias, repo))
                        if earlier_repo_by_alias.get(alias.casefold(), repo).casefold() != repo.casefold():
                            self.doubts.append(
                                entry.build_mistake(f"{alias!r} {_ALIAS_TAKEN_ADVICE}", "alias-taken", alias)
                            )
        return tuple(aliases)

    def parse_master_issues(self) -> tuple[IssueRef, ...]:
        issues = []
        with self.collect_mistake():
            for entry in self.table["master_issues"].iter_list(_NAME_FORMATS[self._kind][2]):
                with self.collect_mistake():
                    issues.append(self._parse_issue_ref(entry))
        return tuple(issues)

    def parse_relation_words(self) -> tuple[CustomRelationPhrase, ...]:
        """Return the custom phrases under ``relation_words``, each with the relation that it means."""
        phrases = []
        with self.collect_mistake():
            for words, meaning in self.table["relation_words"].iter_mapping("leans on: depends-on"):
                with self.collect_mistake():
                    phrase = _parse_relation_phrase(words, meaning)
                    # The server's file is exempt, so that one that was accepted before stays valid.
                    if self._kind is not FileKind.SERVER:
                        _check_no_builtin_conflict(phrase, meaning)
                    phrases.append(phrase)
        return tuple(phrases)

    def parse_language(self) -> Language | None:
        entry = self.table["language"]
        with self.collect_mistake():
            if entry.value is not None:
                return entry.parse_choice(Language)
        return None

    def parse_flag(self, key: str) -> bool | None:
        """Return the boolean under ``key``, or None if it is missing or invalid."""
        with self.collect_mistake():
            if self.table[key].value is not None:
                return self.table[key].parse_boolean()
        return None

    def parse_blocked_label(self) -> str | None:
        """Return ``blocked_label`` exactly as it is written, since a label on GitHub may contain quotes."""
        entry = self.table["blocked_label"]
        with self.collect_mistake():
            if entry.is_boolean():
                raise entry.build_mistake(
                    f"{entry.value} may mean no label, or one of this name: remove the line, or quote the name",
                    "label-or-flag",
                    str(entry.value),
                )
            if entry.value is not None:
                name = entry.parse_name()
                # The server's file is exempt, so that one that was accepted before stays valid.
                if len(name) > MAX_LABEL_LENGTH and self._kind is not FileKind.SERVER:
                    raise entry.build_mistake(
                        f"GitHub takes at most {MAX_LABEL_LENGTH} characters", "long-label", str(MAX_LABEL_LENGTH)
                    )
                return str(entry.value)
        return None

    def parse_hold_labels(self) -> tuple[str, ...] | None:
        """Return the labels under ``hold_labels``, or None if it is not set. An empty list means no hold
        label at all.
        """
        entry = self.table["hold_labels"]
        labels = []
        with self.collect_mistake():
            for label_entry in entry.iter_list('[wontfix, "on hold"]'):
                with self.collect_mistake():
                    if len(name := label_entry.parse_name()) > MAX_LABEL_LENGTH:
                        raise label_entry.build_mistake(
                            f"GitHub takes at most {MAX_LABEL_LENGTH} characters", "long-label", str(MAX_LABEL_LENGTH)
                        )
                    labels.append(name)
        return None if entry.value is None else tuple(labels)

    def parse_check_levels(self) -> Levels:
        """Parse ``checks``, which is one level for all repositories, or maps repositories and ``default`` to levels."""
        entry = self.table["checks"]
        if self._kind is FileKind.REPOSITORY and isinstance(entry.value, dict):
            problem = "write one level, for this repository, such as checks: gate"
            self.mistakes.append(entry.build_key_mistake(problem, "one-level"))
            return Levels()
        return Levels(*self.parse_repository_choices("checks", CheckLevel, "{default: advise, acme/api: gate}"))

    def parse_repository_choices[Choice: StrEnum](
        self, key: str, choices: type[Choice], example: str
    ) -> tuple[Choice | None, tuple[tuple[RepoName, Choice], ...]]:
        """Return the default under ``key``, and the choice for each repository that it names.

        The value is one of ``choices`` for all repositories, or maps repositories and ``default`` to them.
        """
        entry = self.table[key]
        default = None
        named = []
        with self.collect_mistake():
            if entry.value is not None and not isinstance(entry.value, dict):
                return entry.parse_choice(choices), ()
            for name, choice in entry.iter_mapping(example):
                with self.collect_mistake():
                    if name.casefold() == DEFAULT_CHOICE_KEY:
                        default = choice.parse_choice(choices)
                    else:
                        repo = self._require_in_scope(self.parse_repository(name, choice), choice)
                        named.append((repo, choice.parse_choice(choices)))
        return default, tuple(named)

    def parse_repository(self, text: str, entry: Entry) -> RepoName:
        """Parse ``text`` as the name of a repository. Raises ConfigMistake at the location of ``entry``.

        The owner may be left out, except in the server's file.
        """
        owner, slash, name = map(str.strip, text.rpartition("/"))
        if self._kind is not FileKind.SERVER and not slash:
            owner = self._own_repository.owner
        elif not owner:
            name = ""
        if not name or "/" in owner:
            raise entry.build_mistake(f"{quote_for_error(text)} is not {_NAME_FORMATS[self._kind][0]}", "repository")
        return RepoName(owner, name)

    def _parse_issue_ref(self, entry: Entry) -> IssueRef:
        text = entry.parse_name()
        repo_text, _, number = map(str.strip, text.rpartition("#"))
        if not _ISSUE_NUMBER.fullmatch(number) or not (repo_text or self._kind is FileKind.REPOSITORY):
            raise entry.build_mistake(
                f"{quote_for_error(text)} is not {_NAME_FORMATS[self._kind][1]}", "issue", _NAME_FORMATS[self._kind][2]
            )
        repository = self.parse_repository(repo_text, entry) if repo_text else self._own_repository
        return IssueRef(self._require_in_scope(repository, entry), int(number))

    def _require_in_scope(self, repo: RepoName, entry: Entry) -> RepoName:
        """Return ``repo`` if this file may configure it, and raise ConfigMistake otherwise."""
        own_repo = self._own_repository.casefold()
        named_repo = repo.casefold()
        if self._kind is FileKind.SERVER or not own_repo.owner:
            return repo
        if named_repo.owner != own_repo.owner:
            raise entry.build_mistake(
                f"{repo} belongs to another owner: name it in the `ecosystem.yml` of that owner's `.github` repository",
                "other-owner",
                str(repo),
            )
        if self._kind is FileKind.REPOSITORY and named_repo != own_repo:
            raise entry.build_mistake(
                f"{repo} is another repository: name it in its own `.github/ecos.yml`, "
                "or in the owner's `ecosystem.yml`",
                "other-repository",
                str(repo),
            )
        return repo


def require_known_key(key: str, entry: Entry, known_keys: Keys) -> str:
    """Return ``key`` if it is among ``known_keys``, and raise ConfigMistake otherwise."""
    if key in known_keys:
        return key
    if key in SERVER_ONLY_KEYS:
        raise entry.build_key_mistake(
            "only the server's file may say this: remove it here, and ask whoever runs ecos to set it there",
            "server-only",
        )
    names = ", ".join(known_keys)
    raise entry.build_key_mistake(f"unknown key {key!r}; known are {names}", "unknown-key", names)


def _check_alias_is_parsable(alias: str, entry: Entry) -> None:
    """Raise ConfigMistake if ``alias#1`` would be read as another item, or as no item at all."""
    reference = parse_single_item_reference(f"{alias}#1", 0, build_grammar_settings(aliases=(alias,)))
    if reference is None or (reference.owner, reference.repo) != (None, alias):
        plain_alias = _NON_ALIAS_CHARACTERS.sub("-", normalize_words(alias[:MAX_QUOTED_CHARS])).strip("-")
        suggestion = f", such as {plain_alias!r}" if plain_alias else ""
        raise entry.build_mistake(
            f"{quote_for_error(alias)} is not read in commands and plain texts: take letters, digits, '.', '_' "
            f"and '-', at most 100{suggestion}",
            "alias-unread",
            alias[:MAX_QUOTED_CHARS],
        )


def _check_no_builtin_conflict(phrase: CustomRelationPhrase, entry: Entry) -> None:
    """Raise ConfigMistake if ``phrase`` would give one of ecos's own phrases another relation, also in commands."""
    builtin = get_default_relation_words().get(normalize_words(phrase.words))
    if builtin is not None and (builtin.relation, builtin.inverse) != (phrase.relation, phrase.inverse):
        meaning = get_canonical_relation_word(builtin.relation, builtin.inverse)
        raise entry.build_mistake(f"these words mean {meaning} everywhere: choose others", "builtin-words", meaning)


def _parse_relation_phrase(words: str, meaning: Entry) -> CustomRelationPhrase:
    entry_by_key = {"relation": meaning}
    if isinstance(meaning.value, dict):
        pairs = meaning.iter_mapping("{relation: depends-on, inverse: true}")
        entry_by_key = {require_known_key(key, value, RELATION_KEYS): value for key, value in pairs}
    inverse = "inverse" in entry_by_key and entry_by_key["inverse"].parse_boolean()
    return CustomRelationPhrase(words, entry_by_key.get("relation", meaning).parse_choice(Relation), inverse)
