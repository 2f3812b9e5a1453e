spec Integers

sort Node
constant N: Int

state x: -4..4 = -4
state d: 1..N/2 = 1
state load: Map[Node, 0..1] = [n in Node -> 0]

action count
    x := (x + 5) % 9 - 4

action widen(by in d..N/2)
    d := by

action flip(n in Node)
    load[n] := 1 - load[n]

invariant Division
    x / d * d + x % d == x and 0 <= x % d < d
    -7 / 2 == -4 and -7 % 2 == 1 and 7 / 2 == 3
    x % 2 == 0 or d == 1 or x / (d - 1) <= 4

invariant Sums
    2 * (sum i in 1..d: i) == d * (d + 1)
    (sum i in x..d where i < 0: 1) == max(0, -x)
    (sum n in Node: load[n]) == size({n in Node | load[n] == 1})
    (sum n, m in Node where n != m: load[n] - load[m]) == 0
    (sum n in {n in Node | load[n] == 0}, i in 1..d: 1) == d * (size(Node) - sum n in Node: load[n])

invariant Folds
    (fold i in 1..d from p = 1: p * 2) == if d == 1 then 2 else if d == 2 then 4 else 8
    (fold i in 1..3 from digits = 0: 10 * digits + i) == 123
    (sum k in [5 for i in 1..3]: k) == 15
    (fold i in 0..d from m = [k in 0..1 -> 0]: [k in 0..1 -> m[k] + if i % 2 == k then 1 else 0])[1] == (d + 1) / 2

instance i
    Node = 2
    N = 7
    expect states 108
