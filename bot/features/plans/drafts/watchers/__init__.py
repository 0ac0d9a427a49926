"""Workers that watch for changes that affect drafts and that no webhook reports."""
