# A depot tries to deliver each parcel at the door, and tries again the next day if nobody is at home.
# The recipient may postpone once, and after three failed attempts the parcel goes to a parcel shop.
# Days pass and the attempts only count up, so every parcel ends at the door or in the shop.
spec RetryDoorDelivery

sort Parcel
type Day = 0..
enum Place = announced, at_depot, on_van, returning, delivered, at_shop

define MaxAttempts = 3

state today: Day = 0
state place: Map[Parcel, Place] = [p in Parcel -> announced]
state attempts: Map[Parcel, 0..3] = [p in Parcel -> 0]
state due: Map[Parcel, Day] = [p in Parcel -> 0]
state postponed: Set[Parcel] = {}

action next_day
    fair
    today := today + 1

action arrive(p in Parcel)
    require place[p] == announced
    place[p] := at_depot
    due[p] := today

action postpone(p in Parcel)
    require place[p] == at_depot and p not in postponed
    postponed := postponed union {p}
    due[p] := today + 2

action load_van(p in Parcel)
    fair
    require place[p] == at_depot and due[p] <= today
    place[p] := on_van

action ring_bell(p in Parcel)
    fair
    require place[p] == on_van
    pick at_home in Bool
    attempts[p] := attempts[p] + 1
    place[p] := if at_home then delivered else returning

action scan_back_in(p in Parcel)
    fair
    require place[p] == returning
    if attempts[p] == MaxAttempts
        place[p] := at_shop
    else
        place[p] := at_depot
        due[p] := today + 1

invariant ShopIsTheLastResort
    forall p in Parcel: place[p] == at_shop => attempts[p] == MaxAttempts

invariant NeverOutEarly
    forall p in Parcel: place[p] == on_van => due[p] <= today

reachable Delivered
    exists p in Parcel: place[p] == delivered

liveness ParcelsLeaveTheDepot
    forall p in Parcel: place[p] == at_depot leads to place[p] in {delivered, at_shop}

instance small
    Parcel = 2
    Day <= 4
