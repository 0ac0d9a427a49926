"""What people say about the links that the dashboard suggests: they accept or reject them.

Both need what ``/ecos link`` needs. The suggestions themselves are not in the log.
"""
