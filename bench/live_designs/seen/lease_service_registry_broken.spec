# Mistake: the update that renews a lease lacks its filter and renews all entries.
# A live service keeps a dead one listed forever. Violates DeadServicesLeave.
spec LeaseServiceRegistryBroken extends lease_service_registry

role Registry
    replace on Renew(m)
        if entry[m.from] == m.id
            forall s in keys(entry): left[s] := Ttl
        else
            send Expired(m.id) to m.from

instance small
    Service = 2
    Id = 4
    messages <= 2
    crashes <= 1
