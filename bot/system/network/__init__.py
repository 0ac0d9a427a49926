"""How ecos reaches other machines over HTTP: the authorities that it trusts, proxies, and why a connection failed."""
