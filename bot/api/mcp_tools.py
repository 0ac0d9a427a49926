"""A tool as MCP lists it: its schemas, made from its types, and its annotations."""

from enum import EnumType
from typing import Any

import msgspec

from bot.api.arguments import JsonObject
from bot.api.operation import Effect, Tool
from bot.errors import UserMistake
from bot.record.plain import from_plain

REFUSAL = {"ok": {"type": "boolean"}, "reason": {"type": "string"}, "message": {"type": "string"}}
"""What any tool may answer instead of its result."""


def described(tool: Tool[Any, Any]) -> JsonObject:
    definitions = msgspec.json.schema(tool.params)["$defs"]
    schema = definitions[tool.params.__name__]
    fields = schema["properties"].items()
    title = tool.title or tool.tool_name
    return {
        "name": tool.tool_name,
        "title": title,
        "description": schema["description"],
        "inputSchema": {
            "type": "object",
            "properties": {name: _flat(field, definitions) for name, field in fields},
            "required": schema["required"],
            "additionalProperties": False,
        },
        "outputSchema": output_schema(tool),
        "annotations": {
            "title": title,  # where clients before 2025-06-18 look for it
            "readOnlyHint": tool.effect is Effect.READS,
            "destructiveHint": tool.effect is Effect.IRREVERSIBLE,
            "idempotentHint": tool.repeatable,
            "openWorldHint": tool.open_world,
        },
    }


def _flat(schema: JsonObject, definitions: JsonObject) -> JsonObject:
    """One type, since some clients refuse ``anyOf`` and ``null``; and without what tells a model nothing."""
    flat = schema | schema.get("anyOf", [{}])[0]
    if reference := flat.pop("$ref", None):
        flat["enum"] = definitions[reference.rpartition("/")[2]]["enum"]
    flat |= {"type": "string"} if "enum" in flat else {}
    return {
        key: value
        for key, value in flat.items()
        if key not in ("anyOf", "maxLength") and value not in (None, "", 2**53)
    }


def output_schema(tool: Tool[Any, Any]) -> JsonObject:
    """It requires only ``ok``, since some clients check refusals against it too. More fields are allowed."""
    whole = msgspec.json.schema(tool.result)
    fields = _inlined(whole, whole.get("$defs", {})).get("properties", {})
    return {"type": "object", "properties": REFUSAL | fields, "required": ["ok"]}


def _inlined(schema: Any, definitions: JsonObject) -> Any:
    """Without references, which some clients do not follow, and without the names and docstrings of classes."""
    if isinstance(schema, list):
        return [_inlined(part, definitions) for part in schema]
    if not isinstance(schema, dict):
        return schema
    if isinstance(reference := schema.get("$ref"), str):
        definition = definitions[reference.rpartition("/")[2]].items()
        schema = {key: part for key, part in definition if key not in ("title", "description")}
    return {key: _inlined(part, definitions) for key, part in schema.items() if part != []}


def typed_arguments(tool: Tool[Any, Any], arguments: JsonObject) -> Any:
    """Raises UserMistake, which says what the tool takes."""
    # Some models send null for each argument that they leave out.
    given = {name: value for name, value in arguments.items() if value is not None}
    try:
        return from_plain(tool.params, given)
    except ValueError as error:
        names = ", ".join(map(_with_choices, msgspec.structs.fields(tool.params)))
        raise UserMistake(f"wrong arguments: {str(error)[:200]}; it takes {names}") from None


def _with_choices(field: msgspec.structs.FieldInfo) -> str:
    choices = "|".join(field.type) if isinstance(field.type, EnumType) else ""
    return f"{field.name} ({choices})" if choices else field.name
