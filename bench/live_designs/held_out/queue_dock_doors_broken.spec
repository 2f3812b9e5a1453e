# Mistake: the count of express trucks in a row is cleared whenever a door becomes free.
# While express trucks keep coming, a standard truck waits in the yard forever.
spec QueueDockDoorsBroken

sort Truck
sort Door

define MaxStreak = 2

state express: Seq[0..size(Truck), Truck] = []
state standard: Seq[0..size(Truck), Truck] = []
state docked: Map[Door, Truck?] = []
state streak: 0..2 = 0                  # express trucks since the last standard one

define waiting(t in Truck) = t in express or t in standard
define at_door(t in Truck) = exists d in Door: docked[d] == t

action check_in(t in Truck, urgent in Bool)
    require not waiting(t) and not at_door(t)
    if urgent
        express := append(express, t)
    else
        standard := append(standard, t)

action call_truck(d in Door)
    fair
    require docked[d] == none
    require express != [] or standard != []
    if express != [] and (standard == [] or streak < MaxStreak)
        docked[d] := head(express)
        express := tail(express)
        streak := min(streak + 1, MaxStreak)
    else
        docked[d] := head(standard)
        standard := tail(standard)
        streak := 0

action finish_unloading(d in Door)
    fair
    require docked[d] != none
    docked[d] := none
    streak := 0

invariant OnePlacePerTruck
    forall t in Truck: not (waiting(t) and at_door(t))
    forall t in Truck: not (t in express and t in standard)
    forall d, e in Door: docked[d] != none and docked[d] == docked[e] => d == e

reachable YardIsBusy
    keys(docked) == Door and express != [] and standard != []

liveness EveryTruckGetsADoor
    forall t in Truck: waiting(t) leads to at_door(t)

instance small
    Truck = 4
    Door = 2
