"""Validates requests, responses and webhooks against GitHub's own OpenAPI description.

The description is read from the folder that ``ECOS_CONFORMANCE_DATA`` names; nothing of it is copied here.
OpenAPI 3.0's ``nullable`` is converted to JSON Schema 2020-12, and each validator is compiled when it is
first needed. Unknown fields in a request fail too, because GitHub would silently ignore them.
"""

import gzip
import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

import jsonschema_rs

Json = Any
GENERIC_STATUS_CODES = frozenset({301, 304, 307, 400, 401, 403, 404, 410, 422, 429, 500, 502, 503, 504})
"""The status codes that GitHub may return from any endpoint without describing them for each."""
NEWER_EVENTS = ("sub_issues", "issue_dependencies", "merge_group")
"""Events that have webhooks in the description, but are missing from some of its lists of an App's events."""
USER_AND_ENTERPRISE = (
    ["Simple User", "Enterprise"],
    ["#/components/schemas/simple-user", "#/components/schemas/enterprise"],
)
"""The two ways in which the description lists what an installation's account may be: by title and by reference."""


class GitHubSchemaViolation(AssertionError):
    """Raised for a request that GitHub would not accept, or a response or webhook that GitHub would not send."""


def convert_to_json_schema(schema: Json) -> Json:
    """Convert an OpenAPI 3.0 schema to JSON Schema 2020-12. ``nullable`` becomes a type list or an ``anyOf``
    with null.
    """
    if isinstance(schema, list):
        return [convert_to_json_schema(element) for element in schema]
    if not isinstance(schema, dict):
        return schema
    converted = {
        key: convert_to_json_schema(value)
        for key, value in schema.items()
        if key not in ("nullable", "example", "examples", "description", "discriminator")
        or (key == "description" and isinstance(value, dict))
    }
    if [branch.get("title") or branch.get("$ref") for branch in converted.get("allOf", ())] in USER_AND_ENTERPRISE:
        converted["anyOf"] = converted.pop("allOf")  # nothing is both; elsewhere GitHub writes anyOf itself
    if "branch_protection_rule" in converted.get("enum", ()):
        converted["enum"] = [*converted["enum"], *NEWER_EVENTS]
    if converted.get("title") == "Diff Entry":
        for name in ("blob_url", "raw_url"):  # GitHub sends null for a submodule, against its description.
            converted["properties"][name]["type"] = ["string", "null"]
    if schema.get("nullable") is not True:
        return converted
    if isinstance(converted.get("type"), str):
        converted["type"] = [converted["type"], "null"]
        if "enum" in converted and None not in converted["enum"]:
            converted["enum"] = [*converted["enum"], None]
        return converted
    return {"anyOf": [converted, {"type": "null"}]}


def _read_gzipped_json(path: Path) -> Json:
    with gzip.open(path) as file:
        return json.load(file)


@dataclass
class GitHubSchema:
    """GitHub's OpenAPI description, with validators that are compiled on first use."""

    api: Json
    _validators: dict[str, Any] = field(default_factory=dict)
    _templates: dict[tuple[str, str], str] = field(default_factory=dict)

    @staticmethod
    def load(folder: str) -> GitHubSchema:
        """Load ``github/openapi.json.gz`` from ``folder``. The file is read only once.

        The webhooks in this file are newer than those that GitHub publishes separately.
        """
        return _load_cached_schema(folder)

    def check_request(self, method: str, path: str, body: bytes) -> None:
        """Raise ``GitHubSchemaViolation`` for an unknown endpoint, an invalid body, or a field that GitHub
        would ignore.
        """
        template, operation = self._find_operation(method, path)
        content = operation.get("requestBody", {}).get("content", {}).get("application/json")
        if not body:
            if operation.get("requestBody", {}).get("required") and content:
                self._validate_value(f"request {method} {template}", content["schema"], {})
            return
        if content is None:
            raise GitHubSchemaViolation(f"{method} {template} takes no body")
        value = json.loads(body)
        self._validate_value(f"request {method} {template}", content["schema"], value)
        if isinstance(value, dict):
            known_fields = self._collect_property_names(content["schema"])
            if known_fields and (unknown := set(value) - known_fields):
                raise GitHubSchemaViolation(f"{method} {template} knows no {sorted(unknown)}")

    def check_response(self, method: str, path: str, status: int, body: bytes) -> None:
        """Raise ``GitHubSchemaViolation`` for a status or body that the endpoint does not return."""
        template, operation = self._find_operation(method, path)
        described = operation["responses"].get(str(status))
        where = f"{status} of {method} {template}"
        if described is None:
            if status not in GENERIC_STATUS_CODES:
                raise GitHubSchemaViolation(f"{where} is not described")
            described = {"$ref": "#/components/responses/not_found"}
        if "$ref" in described:
            described = self._resolve_reference(described["$ref"])
        content = described.get("content", {}).get("application/json")
        if content is None:
            if body and status not in GENERIC_STATUS_CODES:
                raise GitHubSchemaViolation(f"{where} has no body")
            return
        self._validate_value(f"response {where}", content["schema"], json.loads(body))

    def check_webhook(self, event: str, action: str | None, body: bytes) -> None:
        """Raise ``GitHubSchemaViolation`` for an event that GitHub does not have, or a payload that does not
        match its schema.
        """
        name = event if action is None else f"{event}-{action}"
        webhook = self.api["x-webhooks"].get(name.replace("_", "-"))
        if webhook is None:
            raise GitHubSchemaViolation(f"there is no webhook {event}.{action}")
        schema = webhook["post"]["requestBody"]["content"]["application/json"]["schema"]
        self._validate_value(f"webhook {name}", schema, json.loads(body))

    def has_secondary_rate_limit(self, method: str, path: str) -> bool:
        """Return whether GitHub's description warns that calling this endpoint too often hits the secondary
        rate limit.
        """
        _, operation = self._find_operation(method, path)
        return "secondary rate limit" in operation["description"]

    def _find_operation(self, method: str, path: str) -> tuple[str, Json]:
        """Return the path template that matches the request, and the description of its operation."""
        if (method, path) not in self._templates:
            self._templates[method, path] = self._match_path_template(method, path)
        template = self._templates[method, path]
        return template, self.api["paths"][template][method.lower()]

    def _match_path_template(self, method: str, path: str) -> str:
        for template, pattern in _compile_path_patterns(self):
            if method.lower() in self.api["paths"][template] and pattern.fullmatch(path):
                return template
        # A branch's name may have slashes. The longest template is the one that leaves it the fewest.
        for template in sorted(self.api["paths"], key=len, reverse=True):
            if (operation := self.api["paths"][template].get(method.lower())) and re.fullmatch(
                self._build_multi_segment_pattern(template, operation), path
            ):
                return template
        raise GitHubSchemaViolation(f"GitHub has no {method} {path}")

    def _build_multi_segment_pattern(self, template: str, operation: Json) -> str:
        """Return the pattern of ``template`` in which the parameters that GitHub marks so may have slashes."""
        given = operation.get("parameters", ())
        parameters = (self._resolve_reference(one["$ref"]) if "$ref" in one else one for one in given)
        names = {parameter["name"] for parameter in parameters if parameter.get("x-multi-segment")}
        return re.sub(r"\{([^}]+)\}", lambda name: ".+" if name[1] in names else "[^/]+", template)

    def _resolve_reference(self, ref: str) -> Json:
        target = self.api
        for part in ref.removeprefix("#/").split("/"):
            target = target[part]
        return target

    def _collect_property_names(self, schema: Json) -> set[str]:
        """Return the names of the properties that ``schema`` or any of its branches defines."""
        if "$ref" in schema:
            return self._collect_property_names(self._resolve_reference(schema["$ref"]))
        names = set(schema.get("properties", {}))
        for branch in ("anyOf", "oneOf", "allOf"):
            for subschema in schema.get(branch, ()):
                names |= self._collect_property_names(subschema)
        return names

    def _validate_value(self, key: str, schema: Json, value: Json) -> None:
        validator = self._validators.get(key)
        if validator is None:
            full = convert_to_json_schema(schema) | {
                "components": {"schemas": _collect_referenced_schemas(self.api, schema)}
            }
            validator = jsonschema_rs.Draft202012Validator(full, validate_formats=True)
            self._validators[key] = validator
        if validator.is_valid(value):
            return
        errors = [f"{list(e.instance_path)}: {e.message[:300]}" for e in validator.iter_errors(value)]
        raise GitHubSchemaViolation(f"{key}:\n  " + "\n  ".join(errors[:8]))


def _collect_referenced_schemas(api: Json, schema: Json) -> Mapping[str, Json]:
    """Return the named schemas that ``schema`` refers to, directly or indirectly, converted to JSON Schema 2020-12."""
    named_schemas, pending, seen = api["components"]["schemas"], [schema], dict[str, Json]()
    while pending:
        for name in re.findall(r'"#/components/schemas/([^"]+)"', json.dumps(pending.pop())):
            if name not in seen:
                seen[name] = convert_to_json_schema(named_schemas[name])
                pending.append(named_schemas[name])
    return seen


@cache
def _load_cached_schema(folder: str) -> GitHubSchema:
    home = Path(folder) / "github"
    return GitHubSchema(_read_gzipped_json(home / "openapi.json.gz"))


_PATH_PATTERN_CACHE: dict[int, list[tuple[str, re.Pattern[str]]]] = {}


def _compile_path_patterns(description: GitHubSchema) -> list[tuple[str, re.Pattern[str]]]:
    """Return each path template with its regular expression. Templates with the fewest parameters come first."""
    patterns = _PATH_PATTERN_CACHE.get(id(description))
    if patterns is None:
        ordered = sorted(description.api["paths"], key=lambda path: path.count("{"))
        patterns = [(path, re.compile(re.sub(r"\{[^}]+\}", "[^/]+", path.replace("{path}", ".*")))) for path in ordered]
        _PATH_PATTERN_CACHE[id(description)] = patterns
    return patterns
