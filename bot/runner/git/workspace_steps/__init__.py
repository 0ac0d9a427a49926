"""The methods of ``Workspace``, in one file for each of its jobs."""
