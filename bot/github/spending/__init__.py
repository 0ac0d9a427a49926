"""What was spent of GitHub's allowances lately. The pacer and the scan decide by it when a call may go."""
