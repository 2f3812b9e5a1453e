# Byzantine generals: a commander sends an order to his lieutenants, and some of the generals may be
# traitors. All loyal lieutenants must obey the same order, and if the commander is loyal, it must
# be his. Each lieutenant relays the order that he received to the others, and obeys the majority.
# Four generals tolerate one traitor; three do not.
#
# After Lamport, Shostak and Pease, "The Byzantine Generals Problem" (ACM Transactions on
# Programming Languages and Systems 4(3), 1982): the algorithm OM(1), with oral messages. A traitor
# can send a different message to each general, but cannot send messages in the name of others. The
# rounds of a synchronous network show who is silent.

spec ByzantineGenerals

sort General
enum Order = attack, retreat

constant commander: General
constant order: Order                   # the commander's, if he is loyal
constant traitors: Set[General]

assume OneTraitor
    forall g, h in traitors: g == h

message Command(order: Order) from General to General
message Relay(order: Order) from General to General     # the order that the sender received

network synchronous

# --- the protocol ---------------------------------------------------------------------------------

role General
    fault byzantine where self in traitors

    durable round: 0..3 = 0
    # The commander's order, as each general reports it.
    durable told: Map[General, Order?] = [g in General -> none]
    durable obeys: Order? = none

    # A missing message counts as the order to retreat.
    define says(g in General) = if told[g] == none then retreat else the told[g]

    # How many others report an order. A general's own relay only repeats the commander's message.
    define voices(o in Order) = size({g in General | g != self and says(g) == o})

    action command
        require round == 0
        round := 1
        if self == commander
            send Command(order) to each g in General where g != self

    on Command(m)
        require round == 1 and m.from == commander
        told[commander] := m.order

    action relay
        require round == 1
        round := 2
        if self != commander
            send Relay(says(commander)) to each g in General where g != self and g != commander

    on Relay(m)
        require m.from != commander
        told[m.from] := m.order

    action obey
        require round == 2
        round := 3
        obeys := if self == commander then order else
                 if voices(attack) > voices(retreat) then attack else retreat

# --- properties -----------------------------------------------------------------------------------

define loyal(g in General) = g not in traitors

# IC1 and IC2 of the paper, for the generals who have decided.
invariant LoyalObeyTheSame
    forall g, h in General: loyal(g) and loyal(h) and g.obeys != none and h.obeys != none =>
        g.obeys == h.obeys

invariant LoyalCommanderIsObeyed
    forall g in General: loyal(commander) and loyal(g) and g.obeys != none => g.obeys == order

step DecisionIsFinal
    forall g in General: old(g.obeys) != none => g.obeys == old(g.obeys)

terminal
    forall g in General: loyal(g) => g.round == 3

reachable AllAttack
    forall g in General: g.obeys == attack

reachable CommanderSendsDifferentOrders
    exists g, h in General: loyal(g) and loyal(h) and g.round == 3 and h.round == 3
        and g.told[commander] != h.told[commander]

# --- instances ------------------------------------------------------------------------------------

instance four
    General = 4
    commander = g0
    expect states 410316

# Expected violation: the commander is loyal, but one of his two lieutenants is a traitor and stays
# silent. The other cannot distinguish this from a commander who gave them different orders.
instance three
    General = 3
    commander = g0
    check LoyalCommanderIsObeyed
    expect violated LoyalCommanderIsObeyed after 8 steps
