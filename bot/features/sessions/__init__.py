"""Sessions: what the people and agents who work on one issue share.

``rules`` decides what goes through the log, for ``commands`` in comments and for the calls of agents (``tools/``).
``age`` closes and deletes old sessions. Their documents are in ``yjs/``, and ``route`` admits editors.
"""
