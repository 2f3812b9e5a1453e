"""A portfolio of engines, which take turns on one instance. The entry point is `turns.take_turns`.

One loop gives all turns. The `plain_search` is a coroutine in this process, and runs exactly as it does alone. The
other engines are the `members`. A member gets a *question*: some properties that are still open. Its `attempt` to
answer runs in a child process, which is suspended between its turns. So a member cannot hold up another engine,
whatever it does. Each attempt ends with a verdict of its own, and `merge` combines these without adding a claim.
"""
