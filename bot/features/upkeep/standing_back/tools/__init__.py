"""The handler of the operation behind ``ecos takeover``."""
