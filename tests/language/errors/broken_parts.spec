# References to declarations that cannot be parsed, or to invalid names, are not reported again.
spec Broken

sort Node
record Vote node: Node)
#                     ^ Q0109: `)` has no opening bracket
#   help: delete it, or add the opening bracket
record Other(vote: Missing, count: 0..3)
#                  ^^^^^^^ Q0205: unknown type `Missing`
#   help: use a sort, order, enum, record or quorum, `Bool` or `Int`
message Ping(other: Other) from Nobody
#                               ^^^^^^ Q0205: unknown type `Nobody`
#   help: did you mean `Node`?
enum Phase idle, busy
#          ^^^^ Q0101: unexpected `idle`: expected `=` after `Phase`
#   help: the syntax is `enum Phase = idle, waiting`

network lossy, duplicating, reordering

state phase: Phase = idle
state vote: Vote? = none
state other: Other? = none
state wrong: Wrong = any
#            ^^^^^ Q0205: unknown type `Wrong`
#   help: use a sort, order, enum, record or quorum, `Bool` or `Int`; also in lines 26, 40
state again: Wrong = any

define half(n in Node) = missing
#                        ^^^^^^^ Q0201: unknown name `missing`
define whole(n in Node) = half(n) and half(1)
define open n in Node) = true
#                    ^ Q0109: `)` has no opening bracket
#   help: delete it, or add the opening bracket

role Node
    durable term 0..3 = 0
#                ^ Q0101: unexpected `0`: expected `:` after `term`
#   help: the syntax is `durable promised: Ballot? = none`
    durable count: 0..3 = 0
    durable bad: Wrong = wrong

    on Ping(m)
        count := m.other.count + m.whatever
        term := 1

    action go
        require open(self) and bad == wrong and term == absent
#                                                       ^^^^^^ Q0201: unknown name `absent`

    action broken(
#                ^ Q0109: `(` is never closed
#   help: add the missing `)`
        skip

after Node.broken
    skip

after Node.go(a)
    skip

action act(n in Node)
    require vote == Vote(n) and vote.node.term == 3
    require other == Other(1, 2, 3) and other.count == 3 and other.vote
    require whole(1) and half(n, n) and phase == busy and wrong == 1
    wrong := 1
    wrong.x[1] := 3
    send Ping(other)
    broken(1)

invariant Truth
    true true
#        ^^^^ Q0101: unexpected `true`: expected the end of the line or an operator after `true`
#   help: start a new line before `true`, or put an operator such as `and` there

proof Truth from Truth2
#                ^^^^^^ Q0207: unknown invariant or lemma `Truth2`

instance small
    Node = 2
    check Truth
    expect violated Truth
