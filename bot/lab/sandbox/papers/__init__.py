"""Fakes of arXiv and Crossref: their formats, pages, errors and rate limits, over a small catalogue."""
