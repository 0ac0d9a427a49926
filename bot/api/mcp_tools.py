"""Describes a tool as MCP lists it, with schemas that are made from its types, and parses its arguments."""

from enum import EnumType
from typing import Any

import msgspec

from bot.api.arguments import JsonObject
from bot.api.operation import OperationEffect, Tool
from bot.basics.errors import UserMistake
from bot.record.plain import from_plain

REFUSAL_PROPERTIES = {"ok": {"type": "boolean"}, "reason": {"type": "string"}, "message": {"type": "string"}}
"""The schema's properties of a refusal, which any tool may answer instead of its result."""


def describe_tool(tool: Tool[Any, Any]) -> JsonObject:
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
            "properties": {name: _simplify_field_schema(field, definitions) for name, field in fields},
            "required": schema["required"],
            "additionalProperties": False,
        },
        "outputSchema": build_output_schema(tool),
        "annotations": {
            "title": title,  # where clients before 2025-06-18 look for it
            "readOnlyHint": tool.effect is OperationEffect.READS,
            "destructiveHint": tool.effect is OperationEffect.IRREVERSIBLE,
            "idempotentHint": tool.is_repeatable,
            "openWorldHint": tool.open_world,
        },
    }


def _simplify_field_schema(schema: JsonObject, definitions: JsonObject) -> JsonObject:
    """Reduce the schema of a field to one type, and remove the keys that tell a model nothing.

    Some clients refuse ``anyOf`` and ``null``.
    """
    flat = schema | schema.get("anyOf", [{}])[0]
    if reference := flat.pop("$ref", None):
        flat["enum"] = definitions[reference.rpartition("/")[2]]["enum"]
    flat |= {"type": "string"} if "enum" in flat else {}
    return {
        key: value
        for key, value in flat.items()
        if key not in ("anyOf", "maxLength") and value not in (None, "", 2**53)
    }


def build_output_schema(tool: Tool[Any, Any]) -> JsonObject:
    """Build the JSON schema of a tool's result.

    It requires only ``ok``, since some clients check refusals against it too. More fields are allowed.
    """
    full_schema = msgspec.json.schema(tool.result)
    fields = _inline_references(full_schema, full_schema.get("$defs", {})).get("properties", {})
    return {"type": "object", "properties": REFUSAL_PROPERTIES | fields, "required": ["ok"]}


def _inline_references(schema: Any, definitions: JsonObject) -> Any:
    """Return ``schema`` with its references inlined, and without the names and docstrings of classes.

    Some clients do not follow references.
    """
    if isinstance(schema, list):
        return [_inline_references(part, definitions) for part in schema]
    if not isinstance(schema, dict):
        return schema
    if isinstance(reference := schema.get("$ref"), str):
        definition = definitions[reference.rpartition("/")[2]].items()
        schema = {key: part for key, part in definition if key not in ("title", "description")}
    return {key: _inline_references(part, definitions) for key, part in schema.items() if part != []}


def parse_tool_arguments(tool: Tool[Any, Any], arguments: JsonObject) -> Any:
    """Convert JSON ``arguments`` to the tool's type of parameters. Raises UserMistake, which says what the
    tool takes.
    """
    # Some models send null for each argument that they leave out.
    non_null = {name: value for name, value in arguments.items() if value is not None}
    try:
        return from_plain(tool.params, non_null)
    except ValueError as error:
        names = ", ".join(map(_format_field_with_choices, msgspec.structs.fields(tool.params)))
        raise UserMistake(f"wrong arguments: {str(error)[:200]}; it takes {names}") from None


def _format_field_with_choices(field: msgspec.structs.FieldInfo) -> str:
    choices = "|".join(field.type) if isinstance(field.type, EnumType) else ""
    return f"{field.name} ({choices})" if choices else field.name
