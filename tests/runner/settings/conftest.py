from tests.end_to_end.up.laptop import laptop

__all__ = ["laptop"]
