---- MODULE MCFPaxosFourAcc ----

EXTENDS FPaxos, TLC

MCAcceptor == {"a1", "a2", "a3", "a4"}
MCValue    == 0..2
MCQuorum1 == {{"a1", "a2"}, {"a3", "a4"}}
MCQuorum2 == {{"a1", "a3"}, {"a3", "a4"}}
MCBallot == 0..2

====