# Mistake: the witness stores the next free epoch, while the winner keeps the granted one.
# The winner looks deposed at once, because its epoch is behind that of the witness. So the servers campaign
# again and again, with ever higher epochs, and no primary is ever current (livelock).
spec ElectionWitnessPairBroken extends election_witness_pair

role Witness
    replace on Ask(m)
        fair
        if m.epoch > latest
            latest := m.epoch + 1
            send Granted(m.epoch) to m.from
        else
            send Refused(latest) to m.from

instance small
    Server = 2
    Epoch <= 4
    messages <= 2
