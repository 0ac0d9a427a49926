"""All that ecos knows of package managers: how to set up, test, link a sibling, and move a pin.

``table.py`` has one row for each toolchain, and ``toolchain.py`` says what a row is. The package does no IO:
it reads the texts of manifests, and returns commands for the runner.

To add a toolchain, write a subclass of ``Toolchain`` in a new module, and list it in ``table.py``.
"""
