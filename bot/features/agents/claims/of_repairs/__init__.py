"""The claims of repairs: who may take one, and when it counts against the limit. ``repairs`` has the rest."""
