spec Mail

sort Letter

state waiting: Set[Letter] = any

action deliver(letter in waiting)
    fair
    waiting := waiting minus {letter}

liveness AllArrive
    eventually waiting == {}

reachable IsEmpty
    waiting == {}

instance two
    Letter = 2
    allow deadlock
