# Properties and proofs.
spec Properties

constant N: Int

state x: 0..3 = x0
#               ^^ Q0409: an initial value cannot depend on the state
#   help: use constants, or write `= any` and a line `initially …` with an equation
#   note: the state is read here | define x0 = x

define x0 = x

action up
    require x < 3
    x := x + 1

assume
    x > 0
#   ^ Q0409: an assumption cannot depend on the state
#   help: declare conditions on the state as an `invariant`
    N > 0

assume Positive
    N > 0 and old(N) == N
#             ^^^^^^ Q0407: `old` is not allowed here
#   help: use `old(…)` in `step`, `after` and liveness formulas; for a definition `d`, write `old(d)` there

invariant Safe
    1
#   ^ Q0301: expected `Bool`, got `Int`
    x == 4 and missing
#              ^^^^^^^ Q0201: unknown name `missing`
    x < 4

lemma Help
    x <= 4

lemma Help2
    x <= 5

step Grows
    old(x) <= x and old(true and old(x) == 1)
#                                ^^^^^^ Q0407: `old` cannot be nested
#   help: delete the inner `old`

reachable Three
    x == 3

proof Safe from Help
#     ^^^^ Q0413: the proof of `Safe` is circular
#   help: `Safe` from `Help` from `Help2` from `Safe`: remove one of these premises
proof Help from Help2, Grows, Three, Positive, Absent
#                      ^^^^^ Q0207: `Grows` is a `step`, not an invariant or lemma
#   help: declare a `lemma` instead; a `step` property can only have proofs `by` a step
#   note: it is declared here | step Grows
#                             ^^^^^ Q0207: `Three` is a `reachable`, not an invariant or lemma
#   help: declare a `lemma` instead
#   note: it is declared here | reachable Three
#                                    ^^^^^^^^ Q0207: `Positive` is an `assume`, not an invariant or lemma
#   help: delete it: proofs always use all assumptions
#   note: it is declared here | assume Positive
#                                              ^^^^^^ Q0207: unknown invariant or lemma `Absent`
proof Help2 from Safe
proof Grows from Help
#     ^^^^^ Q0207: `Grows` is a `step`, not an invariant or lemma
#   help: declare a `lemma` instead; a `step` property can only have proofs `by` a step
#   note: it is declared here | step Grows
proof Nothing from Nobody
#     ^^^^^^^ Q0207: unknown invariant or lemma `Nothing`
#                  ^^^^^^ Q0207: unknown invariant or lemma `Nobody`
