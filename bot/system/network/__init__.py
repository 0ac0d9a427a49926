"""Connects ecos to other machines over HTTP: trusted certificate authorities, proxies, and error explanations."""
