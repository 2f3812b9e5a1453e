# A map that is written for all of a huge type of keys stores only the entries in use.
#
# command: check
# status Counted: holds
# status Both: reached
# command: prove
# status Counted: holds
spec HugeKeys

constant N: 1..999
sort Disk
record Cell(x: 0..999, y: 0..999, z: -9..9)
record Block(disk: Disk, track: 0..N, sector: 0..2*N)

state marks: Map[Cell, Bool?] = [c in Cell -> none]
state visits: Map[Cell, 0..1] = [c in Cell -> if c == Cell(7, 7, 7) then 1 else 0]
state used: Map[Block, Bool] = [b in Block -> false]
state memory: Map[0..99999999, 0..1] = [a in 0..99999999 -> 0]

action mark(i in 0..1, d in Disk)
    marks[Cell(i, i, i)] := true
    visits[Cell(i, i, i)] := 1
    memory[1000000 * i] := 1
    used[Block(d, i, i)] := true

invariant Counted
    forall i in 0..7: marks[Cell(i, i, i)] != none => visits[Cell(i, i, i)] == 1

reachable Both
    marks[Cell(0, 0, 0)] == true and marks[Cell(1, 1, 1)] == true

instance only
    Disk = 1
    N = 999
    expect states 4
