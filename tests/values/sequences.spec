spec Sequences

sort Item
constant a: Item

state queue: Seq[0..3, Item] = []
state numbers: Seq[0..4, 0..3] = [3, 1, 2]
state head: 0..1 = 0

action put(x in Item)
    require length(queue) < 3
    queue := queue + [x]

action jump(x in Item)
    require length(queue) < 3 and x not in queue
    queue := [x] + queue

action take
    require queue != []
    queue := tail(queue)

action drop(x in queue)
    queue := [y for y in queue where y != x]

invariant Parts
    forall i in 0..length(queue): queue[..i] + queue[i+1..] == queue
    queue != [] => [head(queue)] + tail(queue) == queue
    forall x in Item: x in queue <=> exists i in 1..length(queue): queue[i] == x
    (forall x in queue: x == a) <=> {x for x in queue} subset {a}

invariant Values
    tail(numbers) == [1, 2] and head(numbers) == 3 + head
    numbers[2..2] == [1] and numbers[2..1] == [] and numbers[4..] == []
    numbers + [0] == [3, 1, 2, 0]
    [2 * n for n in numbers where n > 1] == [6, 4]
    [numbers[4 - i] for i in 1..length(numbers)] == [2, 1, 3]
    [i * i for i in 1..3] == [1, 4, 9]
    2 in numbers and 0 not in numbers

instance i
    Item = 2
    a = i0
    expect states 15
