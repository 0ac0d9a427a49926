"""Builds graphs as data for ``templates/graphs.html``. An arrow always leads from work to what waits for it."""
