"""Random specs in which a server issues tokens, and clients show them."""

from random import Random

NETWORKS = ["reordering", "reordering", "fifo", "lossy, reordering", "fair lossy, reordering"]


def token_text(seed, *, as_order, more=0):
    """The spec for a seed. Its tokens are elements of an order or numbers, and `more` is added to their bound."""
    r = Random(seed)
    zero, after = ("zero", "{}.next".format) if as_order else ("0", "{} + 1".format)
    issue = f"newest := {after('newest')}"

    def some(*lines, chance=0.5):
        return [r.choice(lines)] if r.random() < chance else []

    def step(head, *body):
        fairness = some(*["fair"] * 6, "strongly fair", "fair where x != 1", chance=0.9)
        return [f"    {head}", *(f"        {line}" for line in (*fairness, *body))]

    def change():
        return some("x := (x + 1) % 3", "x := 0", "x := min(x + 1, 2)")

    def test(token, other):
        usual = [f"{token} == {other}"] * 4 + [f"{token} != {other}"] * 2 + [f"{token} > {zero}", "x == 2"]
        return r.choice([*usual, f"{token} < {other}", f"{after(token)} == {other}"])

    def issuing(chance):
        return some([issue], [issue], ["kept := newest", issue], [issue, issue], chance=chance)

    lines = [
        "order Token from zero" if as_order else "type Token = 0..",
        "message Show(token: Token) from Client to Server",
        "message Reply(token: Token, ok: Bool) from Server to Client",
        f"network {r.choice(NETWORKS)}",
        "single role Client",
        *some("    fault crash", chance=0.3),
        f"    volatile token: Token = {zero}",
        "    durable waits: Bool = false",
        "    durable done: Bool = false",
        "    durable x: 0..2 = 0",
        *step("action show", "require not waits", "waits := true", "send Show(token) to Server"),
        *step(
            "on Reply(m)",
            "waits := false",
            *change(),
            f"done := {r.choice(['m.ok', 'm.ok', 'done or m.ok', test('m.token', 'token')])}",
            *some("token := m.token", chance=0.9),
        ),
        "single role Server",
        f"    durable newest: Token = {zero}",
        f"    durable kept: Token = {zero}",
        "    durable x: 0..2 = 0",
        *step("timeout revoke", *some("require x != 2", f"require {test('kept', 'newest')}"), *change(), issue),
        *step(
            "on Show(m)",
            f"let ok = {test('m.token', r.choice(['newest', 'newest', 'kept']))}",
            *change(),
            *(line for each in issuing(0.4) for line in each),
            *some("kept := m.token", chance=0.3),
            "send Reply(newest, ok) to Client",
        ),
        "liveness Ends",
        *some(
            "    assuming no Server.revoke", "    assuming no Server.revoke", "    assuming slow timeouts", chance=0.8
        ),
        "    "
        + r.choice(
            [
                "eventually Client.done",
                "always eventually Client.done",
                "eventually always Client.done",
                "always eventually Client.token == Server.newest",
                "Client.waits leads to not Client.waits",
                "always eventually Server.x == 0",
            ]
        ),
        "instance i",
        f"    Token {'= ' + str(6 + more) if as_order else '<= ' + str(5 + more)}",
    ]
    return "\n".join([*lines, "    allow deadlock", ""])
