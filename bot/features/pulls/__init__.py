"""What holds a pull request, and how it is merged."""
