"""The verdict of a proof, with its dependencies and the limits of what it means. Start at `verdicts`."""
