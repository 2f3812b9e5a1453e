spec Majority
# The vote of Boyer and Moore, on each sorted list of ballots. Few of the sequences are sorted.

constant voters: Int
assume voters > 0

state ballots: Seq[0..voters, 1..5] = any
state counted: 0..voters = 0
state leader: 1..5 = any
state lead: 0..voters = 0
initially
    length(ballots) > 0
    forall i in 2..length(ballots): ballots[i - 1] <= ballots[i]

action count
    fair
    require counted < length(ballots)
    counted := counted + 1
    if lead == 0
        leader := ballots[counted]
        lead := 1
    elif leader == ballots[counted]
        lead := lead + 1
    else
        lead := lead - 1

terminal
    counted == length(ballots)

invariant MajorityLeads
    forall c in 1..5: 2 * size({i in 1..counted | ballots[i] == c}) > counted => c == leader

reachable Tie
    counted > 0 and lead == 0

liveness Ends
    eventually counted == length(ballots)

instance eight
    voters = 8
