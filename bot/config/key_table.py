"""Lists the keys of the configuration files, each with the JSON schema of its value.

The readers accept exactly these keys, and their errors name them in this order. ``build_json_schema`` makes
the schemas for editors, which are in ``docs/``, from the same table.
"""

from typing import Any

from bot.basics.vocabulary import CheckLevel, Language, Relation
from bot.record.policy import AGENT_NAME_PATTERN, LOGIN_PATTERN, MAX_CAPACITY, MAX_SKILL_LEVEL, FileKind, MergeMethod

Schema = dict[str, Any]
Keys = dict[str, Schema]

MAX_LABEL_LENGTH = 50
MAX_SKILLS = 50
MAX_RELEASES_LIMIT = 100
"""The largest value that ``max_releases`` may have."""

_NAME: Schema = {"type": ["string", "integer"]}
"""The schema of a name. An editor takes a name such as 2048 for a number."""
_NAMES: Schema = {"type": ["array", "null"], "items": _NAME}
_FLAG: Schema = {"type": ["boolean", "null"]}
_LABEL: Schema = {"type": ["string", "null"], "maxLength": MAX_LABEL_LENGTH}
_REPOSITORY_GROUPS: Schema = {"type": ["array", "null"], "items": {"type": "array", "items": {"type": "string"}}}
_RELATION: Schema = {"enum": [*Relation]}
_CHECK_LEVEL: Schema = {
    "description": "What the check of a pull request leads to while something that it depends on is open: "
    "observe informs, advise asks for attention, gate fails.",
    "enum": [*CheckLevel],
}
_MERGE_METHOD: Schema = {"enum": [*MergeMethod]}
_PERSON_LOGIN_PATTERN = "^@?[A-Za-z0-9][A-Za-z0-9_-]{0,38}$"


def _build_mapping_schema(keys: Keys, *, may_be_null: bool = True) -> Schema:
    """Return the schema of a mapping that may have ``keys`` and no others."""
    return {"type": ["object", "null"] if may_be_null else "object", "additionalProperties": False, "properties": keys}


RELATION_KEYS: Keys = {
    "relation": _RELATION,
    "inverse": {"description": "Whether the words state it the other way round.", "type": "boolean"},
}
"""The keys of a phrase under ``relation_words``."""

SELECT_KEYS: Keys = {
    "names": {"description": "Patterns with * and ?, for name or owner/name. Without names and topics: all.", **_NAMES},
    "topics": {"description": "Repositories with one of these topics, besides those of names.", **_NAMES},
    "exclude": {"description": "Patterns of repositories that are never served.", **_NAMES},
    "forks": {"description": "Whether forks are served.", **_FLAG, "default": False},
    "archived": {"description": "Whether archived repositories are read.", **_FLAG, "default": False},
}
"""The keys under ``select``."""

PROFILE_KEYS: Keys = {
    "skills": {
        "description": f"Named like labels: a list, or a mapping to levels from 1 to {MAX_SKILL_LEVEL}. "
        f"Without a level: {MAX_SKILL_LEVEL}.",
        "type": ["array", "object", "null"],
        "maxItems": MAX_SKILLS,
        "uniqueItems": True,
        "items": {**_NAME, "minLength": 1},
        "maxProperties": MAX_SKILLS,
        "additionalProperties": {"type": ["integer", "null"], "minimum": 1, "maximum": MAX_SKILL_LEVEL},
    },
    "capacity": {
        "description": "How many issues at a time, claims and offers together.",
        "type": "integer",
        "minimum": 0,
        "maximum": MAX_CAPACITY,
        "default": 1,
    },
}
"""The keys of a person under ``people``."""

AGENT_KEYS: Keys = {
    "repositories": {
        "description": "Where it may work, as owner/name. Without this key: wherever the person under `as` may.",
        "type": "array",
        "minItems": 1,
        "items": {"type": "string", "pattern": "^[^/]+/[^/]+$"},
    },
    "as": {
        "description": "The person whose permissions it has, once that person has written /ecos agent NAME.",
        **_NAME,
        "pattern": _PERSON_LOGIN_PATTERN,
    },
    "bot": {
        "description": "Its own account on GitHub, which may then use commands in comments.",
        "type": "string",
        "pattern": f"^@?{LOGIN_PATTERN.pattern}$",
    },
    **PROFILE_KEYS,
}
"""The keys of an agent under ``agents``."""

RULE_KEYS: Keys = {
    "label": {
        "description": "Agents take only issues with this label. A maintainer who sets it approves the issue's text. "
        "Without this key, a runner needs the label agent-ready, and other agents need none. "
        "With false, a runner needs none either.",
        "anyOf": [_LABEL, {"const": False}],
    },
    "skip_unreadable": {
        "description": "Whether agents neither take nor finish an issue whose text they may not read. "
        "The default is false.",
        **_FLAG,
    },
    "approve_filed": {
        "description": "Whether an issue that an agent filed needs a person's approval before an agent takes it. "
        "The default is false.",
        **_FLAG,
    },
    "obey_roster": {
        "description": "Whether the roster's skills and capacity limit what agents take. The default is false.",
        **_FLAG,
    },
    "max_releases": {
        "description": "An issue that agents gave back so often waits for a person.",
        "type": ["integer", "null"],
        "minimum": 1,
        "maximum": MAX_RELEASES_LIMIT,
    },
    "check_pull_request": {
        "description": "Whether `done` refuses a pull request that closes only other issues. The default is false.",
        **_FLAG,
    },
    "publish_done_note": {
        "description": "Whether the comment after `done` without a pull request quotes its note in public "
        "repositories too. The default is false.",
        **_FLAG,
    },
}
"""The keys under ``agent_rules``. Each is a field of ``AgentRules``."""

SERVER_ONLY_KEYS: Keys = {
    "owners": {
        "description": "Only in the server's file: the accounts whose repositories ecos serves.",
        **_NAMES,
        "examples": [["acme"]],
    },
    "select": {
        "description": "Only in the server's file: which repositories of the owners ecos serves.",
        **_build_mapping_schema(SELECT_KEYS),
        "examples": [{"names": ["api-*"], "topics": ["backend"], "forks": False}],
    },
    "trust": {
        "description": "Only in the server's file: groups of repositories that may name each other's items. "
        "A pattern such as acme/* matches only private ones.",
        **_REPOSITORY_GROUPS,
        "examples": [[["acme/billing", "acme/web"]]],
    },
    "trust_same_readers": {
        "description": "Only in the server's file: whether an item of a personal account's private repository "
        "may be named in another one whose readers can all read it too.",
        **_FLAG,
    },
    "share_code": {
        "description": "Only in the server's file: groups of private repositories, joined by trust too, whose "
        "code may be shown to each other's readers.",
        **_REPOSITORY_GROUPS,
    },
    "merge": {
        "description": "Only in the server's file: whether ecos merges pull requests when a person with write "
        "access asks for it.",
        **_FLAG,
    },
    "merge_method": {
        "description": "Only in the server's file: how ecos merges where the repository allows it. "
        "Without this key: the first of merge, squash and rebase that is allowed.",
        "anyOf": [
            _MERGE_METHOD,
            {"type": "null"},
            {
                "description": "The method of each repository, and the default of the others.",
                "type": "object",
                "additionalProperties": _MERGE_METHOD,
                "examples": [{"default": "squash", "acme/api": "merge"}],
            },
        ],
    },
    "delete_branches": {
        "description": "Only in the server's file: whether ecos deletes a runner's own branch once its pull request "
        "is merged. The default is false.",
        **_FLAG,
    },
    "base_branches": {
        "description": "Only in the server's file: for a repository, the branch from which work starts and into "
        "which it merges. The others use their default branch.",
        "type": ["object", "null"],
        "propertyNames": {"pattern": "^[^/]+/[^/]+$"},
        "additionalProperties": {"type": ["string", "number"]},
        "examples": [{"acme/api": "develop"}],
    },
    "test_pull_requests": {
        "description": "Only in the server's file: whether a runner tests each push to a pull request of somebody "
        "with write access, and ecos shows the result as `ecos / tests`.",
        **_FLAG,
    },
    "run_together": {
        "description": "Only in the server's file: whether the issues of a plan share one pull request in each "
        "repository, unless the person who approves the plan chooses otherwise.",
        **_FLAG,
    },
    "adopted": {
        "description": "Only in the server's file: owners for whom ecos writes from the start, without `/ecos adopt`.",
        **_NAMES,
        "examples": [["acme"]],
    },
    "agents": {
        "description": "Only in the server's file: programs that may claim work, by name.",
        "type": ["object", "null"],
        "propertyNames": {"pattern": f"^{AGENT_NAME_PATTERN.pattern}$"},
        "additionalProperties": {
            **_build_mapping_schema(AGENT_KEYS, may_be_null=False),
            "anyOf": [{"required": ["repositories"]}, {"required": ["as"]}],
            "not": {"required": ["as", "bot"]},
        },
        "examples": [
            {
                "builder": {"repositories": ["acme/api"], "as": "anna"},
                "reno": {"repositories": ["acme/api"], "bot": "renovate[bot]"},
            }
        ],
    },
    "people": {
        "description": "Only in the server's file: people to whom work may be offered, by login.",
        "type": ["object", "null"],
        "propertyNames": {"pattern": _PERSON_LOGIN_PATTERN},
        "additionalProperties": _build_mapping_schema(PROFILE_KEYS),
        "examples": [{"anna": {"skills": ["python", "docs"], "capacity": 2}}],
    },
    "agent_rules": {
        "description": "What coding agents may take and finish. "
        "Each rule is off unless set, but a runner needs a label by default.",
        **_build_mapping_schema(RULE_KEYS),
        "examples": [{"label": "agent-ready", "skip_unreadable": True, "max_releases": 3}],
    },
}
"""The keys that only the server's file may have. They grant rights, so only whoever runs ecos may set them."""

SHARED_KEYS: Keys = {
    "repositories": {
        "description": "Short names of repositories, besides their own.",
        "type": ["object", "null"],
        "additionalProperties": _NAMES,
        "examples": [{"acme/dev-tools": ["tools"]}],
    },
    "master_issues": {"description": "Issues that get a roll-up.", **_NAMES, "examples": [["acme/api#29"]]},
    "relation_words": {
        "description": "Words that state a relation in texts.",
        "type": ["object", "null"],
        "additionalProperties": {
            "anyOf": [_RELATION, {**_build_mapping_schema(RELATION_KEYS, may_be_null=False), "required": ["relation"]}]
        },
        "examples": [{"leans on": "depends-on"}],
    },
    "blocked_label": {
        "description": "The label for items that wait for an open one.",
        **_LABEL,
        "examples": ["blocked"],
    },
    "language": {"description": "The language of everything that ecos writes on GitHub.", "enum": [*Language, None]},
    "checks": {
        "anyOf": [
            _CHECK_LEVEL,
            {"type": "null"},
            {
                "description": "The level of each repository, and the default of the others.",
                "type": "object",
                "additionalProperties": _CHECK_LEVEL,
                "examples": [{"default": "advise", "acme/api": "gate"}],
            },
        ]
    },
    "propose_updates": {
        "description": "Whether a master issue gets a draft when a linked master issue changes. The default is true.",
        **_FLAG,
    },
    "hold_labels": {
        "description": "The labels that put an issue on hold, besides blocked_label. "
        "The default is blocked, wontfix, on hold and question.",
        "type": ["array", "string", "null"],
        "items": {"type": "string", "minLength": 1, "maxLength": MAX_LABEL_LENGTH},
    },
    "notify_when_free": {
        "description": "Whether an issue or pull request gets a comment when nothing blocks it any more. "
        "The default is false.",
        **_FLAG,
    },
    "close_issues": {
        "description": "Whether ecos closes an issue that a merged pull request names in words which GitHub "
        "does not know, such as `Closes web#5`. The default is false.",
        **_FLAG,
    },
}
"""The keys that every kind of configuration file may have."""

KEYS_BY_FILE_KIND: dict[FileKind, Keys] = {
    FileKind.SERVER: SERVER_ONLY_KEYS | SHARED_KEYS,
    FileKind.OWNER: SHARED_KEYS,
    FileKind.REPOSITORY: {
        **SHARED_KEYS,
        "master_issues": {
            "description": "Issues that get a roll-up. Quote them: in YAML, # begins a comment.",
            **_NAMES,
            "examples": [["#29"]],
        },
        "checks": {"anyOf": [_CHECK_LEVEL, {"type": "null"}]},
    },
}


def build_json_schema(kind: FileKind) -> Schema:
    """Return the JSON schema with which editors check a configuration file of ``kind``."""
    if kind is FileKind.REPOSITORY:
        title = ".github/ecos.yml"
        description = "Settings of ecos for one repository."
    else:
        title = "ecosystem.yml"
        description = "Settings of ecos for all repositories of an owner."
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": title,
        "description": description,
        **_build_mapping_schema(KEYS_BY_FILE_KIND[kind]),
    }
