"""Carries out the actions of the outbox on GitHub, and logs their receipts."""
