"""Parses ``ecosystem.yml``, the policy of an ecosystem, and validates it before it may enter the log.

Unknown and duplicate keys are refused: if a ``trust`` were silently ignored, that would be noticed too late.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from hashlib import sha256
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Language, RepoName
from bot.config.agent_rules import parse_agent_rules
from bot.config.agents import parse_agents, parse_profiles
from bot.config.base_branches import parse_base_branches
from bot.config.document import ConfigMistakes, Entry, read_document
from bot.config.file_keys import ConfigFileReader, require_known_key
from bot.config.key_table import SELECT_KEYS
from bot.config.values import quote_for_error
from bot.record import codec
from bot.record.policy import (
    AgentRules,
    FileKind,
    MergeMethod,
    MergeMethods,
    Policy,
    RepositoryCandidate,
    RepositorySelection,
    is_selected,
)

_GROUPS_EXAMPLE = "[[acme/billing, acme/api]]"
_METHODS_EXAMPLE = "{default: squash, acme/api: merge}"
_REPOSITORY_PATTERN = re.compile(r"(?:[\w*?-]{1,39}/)?[\w.*?-]{1,100}", re.ASCII)
_TOPIC = re.compile(r"[a-z0-9][a-z0-9-]{0,49}")
MAX_MASTERS_IN_WARNING = 5
"""The largest number of master issues that one warning names."""


def read_policy(path: Path) -> Policy:
    """Read the policy file at ``path``. Raises Misconfigured, which says where the error is and how to fix it."""
    try:
        return parse_policy(read_document(path))
    except Misconfigured as error:
        raise Misconfigured(f"ECOS_ECOSYSTEM: {error}") from None


def parse_policy(document: Entry) -> Policy:
    """Parse the policy from a YAML document, or from a part of one. Raises ConfigMistakes."""
    reader = ConfigFileReader(document, FileKind.SERVER)
    owners = reader.parse_names("owners")
    agents = parse_agents(reader)
    language = reader.parse_language()
    policy = Policy(
        owners=owners,
        aliases=reader.parse_aliases(),
        masters=reader.parse_master_issues(),
        words=reader.parse_relation_words(),
        trust=tuple(_parse_repository_groups(reader, "trust")),
        share_code=tuple(_parse_repository_groups(reader, "share_code")),
        trust_same_readers=bool(reader.parse_flag("trust_same_readers")),
        merge=bool(reader.parse_flag("merge")),
        run_together=bool(reader.parse_flag("run_together")),
        test_pull_requests=bool(reader.parse_flag("test_pull_requests")),
        blocked_label=reader.parse_blocked_label(),
        language=language or Language.ENGLISH,
        sets_language=language is not None,
        adopted=tuple(_parse_adopted_owners(reader, owners)),
        checks=reader.parse_check_levels(),
        propose_updates=reader.parse_flag("propose_updates") is not False,
        hold_labels=reader.parse_hold_labels(),
        notify_when_free=bool(reader.parse_flag("notify_when_free")),
        close_issues=bool(reader.parse_flag("close_issues")),
        agents=agents,
        profiles=parse_profiles(reader, agents),
        selection=_parse_selection(reader),
        agent_rules=parse_agent_rules(reader),
        base_branches=parse_base_branches(reader),
        merge_methods=MergeMethods(*reader.parse_repository_choices("merge_method", MergeMethod, _METHODS_EXAMPLE)),
        delete_branches=bool(reader.parse_flag("delete_branches")),
    )
    if reader.mistakes:
        raise ConfigMistakes(reader.mistakes)
    return policy


def find_policy_warnings(policy: Policy) -> Iterator[str]:
    """Yield a warning, with advice, for each setting of ``policy`` that is allowed but probably not intended."""
    owners = {owner.casefold() for owner in policy.owners}
    if not owners:
        yield "it lists no `owners`, so ecos serves the owner of the first installation alone: list them"
    for ref in policy.masters:
        if owners and ref.repo.owner.casefold() not in owners:
            yield f"master issue {ref} belongs to none of its owners: list {ref.repo.owner} there, too"
    topics = policy.selection.topics if policy.selection else ()
    for ref in policy.masters:
        if not is_selected(policy.selection, RepositoryCandidate(ref.repo, topics=topics)):
            yield f"`select` leaves out the repository of master issue {ref}: change one of them"
    if not owners:
        return
    for base in policy.base_branches:
        if base.repo.owner.casefold() not in owners:
            yield f"{base.repo} of `base_branches` belongs to none of its owners: list {base.repo.owner} there, too"
    for agent in policy.agents:
        for repo in agent.repositories:
            if repo.owner.casefold() not in owners:
                yield f"{repo} of the agent {agent.name} belongs to none of its owners: list {repo.owner} there, too"


def refuse_emptied_policy(before: Policy, after: Policy) -> None:
    """Raise Misconfigured if the policy file of a running ecos was emptied, which is probably not intended."""
    if after == Policy() != before:
        raise Misconfigured(
            "ECOS_ECOSYSTEM: the file is empty now, so ecos would delete its roll-ups and labels: restore it, or "
            "write at least `owners`"
        )


def describe_policy_deletions(before: Policy, after: Policy) -> Iterator[str]:
    """Yield a warning for each thing that ecos deletes on GitHub when the policy ``after`` replaces ``before``."""
    masters = [ref for ref in before.masters if ref not in after.masters]
    if masters:
        names = ", ".join(map(str, masters[:MAX_MASTERS_IN_WARNING])) + (
            ", …" if len(masters) > MAX_MASTERS_IN_WARNING else ""
        )
        yield f"`master_issues` lacks {names} now: ecos deletes the roll-ups there"
    for owner in before.adopted:
        if owner not in after.adopted:
            yield f"`adopted` lacks {owner} now: unless somebody wrote `/ecos adopt`, ecos deletes what it keeps there"
    if before.blocked_label and before.blocked_label != after.blocked_label:
        yield f"`blocked_label` was {quote_for_error(before.blocked_label)}: ecos takes that label off"


_DEFAULTS_OMITTED_FROM_HASH = (
    *(b'"profiles":[]', b'"propose_updates":true'),
    *(b'"hold_labels":null', b'"notify_when_free":false', b'"close_issues":false'),
    b'"selection":null',
    b'"trust_same_readers":false',
    b'"share_code":[]',
    b'"merge":false',
    b'"run_together":false',
    b'"test_pull_requests":false',
    b'"sets_language":false',
    b'"base_branches":[]',
    b'"merge_methods":' + codec.encode_document(MergeMethods()),
    b'"delete_branches":false',
    b'"agent_rules":' + codec.encode_document(AgentRules()),
)
"""The keys that were added to the policy later, serialized with their defaults.

They are left out of the hash, so that older files keep their hashes.
"""


def compute_policy_hash(policy: Policy) -> str:
    """Return the hash that identifies ``policy`` in the log and in every decision that followed it."""
    serialized = codec.encode_document(policy)
    for default_pair in _DEFAULTS_OMITTED_FROM_HASH:
        serialized = serialized.replace(b"," + default_pair, b"")
    return sha256(serialized).hexdigest()


def parse_repository_pattern(text: str) -> str:
    """Validate a wildcard pattern for names of repositories, and return it in lower case. Raises Misconfigured."""
    if not _REPOSITORY_PATTERN.fullmatch(text):
        raise Misconfigured(
            f"{quote_for_error(text)} is no pattern: "
            'write name or owner/name, with * and ? as wildcards, such as "api-*"'
        )
    return text.lower()


def parse_topic(text: str) -> str:
    """Validate the name of a GitHub topic, and return it in lower case. Raises Misconfigured."""
    if not _TOPIC.fullmatch(text.lower()):
        raise Misconfigured(
            f"{quote_for_error(text)} is no topic: on GitHub, one has letters, digits and hyphens, at most 50"
        )
    return text.lower()


def _parse_selection(reader: ConfigFileReader) -> RepositorySelection | None:
    """Parse ``select``, which says which repositories ecos serves. Return None if it is not set."""
    entry = reader.table["select"]
    if entry.value is None:
        return None
    entry_by_key = {key: Entry(None, entry.source, key) for key in SELECT_KEYS}
    with reader.collect_mistake():
        for key, value in entry.iter_mapping('{names: ["api-*"], topics: [backend]}'):
            with reader.collect_mistake():
                entry_by_key[require_known_key(key, value, SELECT_KEYS)] = value

    def parse_flag(key: str) -> bool:
        with reader.collect_mistake():
            if entry_by_key[key].value is not None:
                return entry_by_key[key].parse_boolean()
        return False

    return RepositorySelection(
        tuple(_parse_string_list(reader, entry_by_key["names"], parse_repository_pattern, '["api-*", acme/web]')),
        tuple(_parse_string_list(reader, entry_by_key["topics"], parse_topic, "[backend]")),
        tuple(_parse_string_list(reader, entry_by_key["exclude"], parse_repository_pattern, '["*-old"]')),
        forks=parse_flag("forks"),
        archived=parse_flag("archived"),
    )


def _parse_string_list(
    reader: ConfigFileReader, entry: Entry, parse_value: Callable[[str], str], example: str
) -> Iterator[str]:
    """Yield each element of the list ``entry`` as parsed by ``parse_value``, and collect mistakes in ``reader``."""
    with reader.collect_mistake():
        for element in entry.iter_list(example):
            with reader.collect_mistake():
                text = element.parse_name()
                try:
                    yield parse_value(text)
                except Misconfigured as error:
                    raise element.build_mistake(str(error)) from None


def _parse_repository_group(group: Entry, reader: ConfigFileReader, key: str) -> tuple[RepoName, ...]:
    if isinstance(group.value, str):
        raise group.build_mistake(
            f"{quote_for_error(group.value)} is not a group: {key} is a list of groups, such as {_GROUPS_EXAMPLE}"
        )
    return tuple(reader.parse_repository(entry.parse_name(), entry) for entry in group.iter_list(_GROUPS_EXAMPLE))


def _parse_repository_groups(reader: ConfigFileReader, key: str) -> Iterator[tuple[RepoName, ...]]:
    with reader.collect_mistake():
        for group in reader.table[key].iter_list(_GROUPS_EXAMPLE):
            with reader.collect_mistake():
                yield _parse_repository_group(group, reader, key)


def _parse_adopted_owners(reader: ConfigFileReader, owners: Sequence[str]) -> Iterator[str]:
    """Yield the owners under ``adopted``, each of which must be among ``owners``.

    If ``owners`` is empty, any name is accepted: ecos then serves the owner of the first installation, who is
    not known yet.
    """
    listed_owners = {owner.casefold() for owner in owners}
    with reader.collect_mistake():
        for entry in reader.table["adopted"].iter_list("[acme]"):
            with reader.collect_mistake():
                if listed_owners and entry.parse_name().casefold() not in listed_owners:
                    raise entry.build_mistake(f"{entry.parse_name()!r} is not among the owners: list it there, too")
                yield entry.parse_name()
