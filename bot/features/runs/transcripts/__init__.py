"""The transcripts of attempts, which runners send and the dashboard shows. They never enter the log."""
