"""A portfolio of engines, which take turns on one instance. The entry point is `turns.take_turns`.

The plain search runs in this process, exactly as it does alone, and waits while it reports its progress. In these
pauses, the other engines have their turns. They are the `members`. A member gets a *question*: some properties that are
still open. Its `attempt` to answer runs in a child process, which is suspended between its turns. So a member cannot
hold up another engine, whatever it does. Each attempt ends with a verdict of its own, and
`merge` combines these without adding a claim. If they have different violations, the `race` decides by counted work.
"""
