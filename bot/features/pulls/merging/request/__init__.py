"""What a request to merge is: its entries in the log, which pull requests it takes, and its options."""
