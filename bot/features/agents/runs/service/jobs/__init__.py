"""Leases jobs to runners. ``leasing.py`` has the protocol, and ``table.py`` lists the kinds."""
