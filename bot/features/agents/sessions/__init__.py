"""Sessions: the notes, tasks and pad that the people and agents who work on one issue share.

``rules`` decides what goes through the log, for ``commands`` in comments and for the calls of agents
(``tools/``). ``expiry`` closes and deletes old sessions. The documents of sessions are in ``yjs/``, and
``route`` admits editors.
"""
