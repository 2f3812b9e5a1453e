# Types as sets, options as elements, and sequences with different bounds.
spec Conversions

sort Node
enum Colour = red, green
constant Most: Int

state seen: (0..2)? = none
state short: Seq[0..1, Bool] = []
state long: Seq[0..Most, Bool] = []

action look(i in (0..2)?)
    seen := i

action grow
    require length(long) < Most
    long := short + long

action double
    long := append(short + short, true)

action cut
    require long != []
    short := long[..1]

invariant Types
    Colour minus {red} == {green}
    Bool == {true, false}
    size(subsets(Node)) == 4
    forall n in Node?: n in Node <=> n != none

invariant Options
    seen in {0, 1} <=> seen == 0 or seen == 1
    seen not in {i in 0..2 | i > 1} <=> seen != 2
    forall b in Bool?: b in long <=> b == true and long != []

invariant Sequences
    short == long <=> length(short) == length(long)
    long in {short} <=> long == short
    short in {long} <=> long == short
    length(if seen == none then short else long) <= length(long)

instance small
    Node = 2
    Most = 3
    expect states 20
