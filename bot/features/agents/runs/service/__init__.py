"""Handles the API operations that runners call. The handlers choose and describe work, but the log decides."""
