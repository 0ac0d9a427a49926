"""Links by command: people state a link between two items, remove it, or confirm somebody else's mention.

The links themselves belong to the core, with their facts: most of them follow from what people write anyway.
``later`` links what was named before it existed, and ``watching`` follows what no webhook tells of.
"""
