---- MODULE Seats ----
\* A shop in PlusCal that can sell more seats than it has.
\*
\* Each label begins an atomic step, so two buyers can both see the last seat before one takes it. To repair the shop,
\* delete the label `Take:`, which makes the test and the update one step. Then `quorate prove` succeeds.
EXTENDS Integers
CONSTANTS Buyer, Capacity
ASSUME Capacity \in Nat

(* --algorithm Seats
variable free = Capacity;

process buyer \in Buyer
begin
Look:
    if free > 0 then
Take:   free := free - 1;
    end if;
end process;
end algorithm; *)

NotOversold == free >= 0
====
