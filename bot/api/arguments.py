"""What the arguments of all tools share."""

from typing import Annotated

from msgspec import Meta, Struct

Item = Annotated[str, Meta(max_length=300, description="REPO#12, owner/repo#12 or its URL")]


class Arguments(Struct, frozen=True, forbid_unknown_fields=True):
    pass
