"""The model of work: what is done, blocked or ready, for one viewer. Pure; no other code walks links to decide that.

``graph`` says what belongs to what, with the entries (``listing``) and the order (``sequence``) of each plan.
``dependencies`` says what an item waits for, and ``status`` what its status is, and for which ``reasons``. ``plan``
says what the work of a plan is, and ``order`` what to start first. ``changes`` finds the items whose answers may have
changed, and ``board`` uses it to keep all answers up to date. docs/plans.md explains the rules to users.
"""
