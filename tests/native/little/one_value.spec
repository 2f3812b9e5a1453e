# Values of types with one value need no bits. Their expressions can still reach the end of an order.
spec OneValue

sort Solo
order Level from zero
record Unit(a: Solo, b: 3..3)
record Mixed(a: Solo, b: 3..3, c: Level)

state solo: Solo = any
state three: 3..3 = 3
state unit: Unit = any
state solos: Map[Level, Solo] = any
state threes: Map[Level, 3..3] = any
state units: Map[Level, Unit] = any
state flags: Map[Solo, Bool] = [s in Solo -> true]
state row: Seq[0..1, Solo] = []
state marks: Map[Unit, Bool] = [u in Unit -> true]
state tried: Bool = false

define solo_at(l in Level) = solo
define three_at(l in Level) = 3

action with_item(l in Level)
    solo := solos[l.next]
    tried := true

action with_number(l in Level)
    three := threes[l.next]
    tried := true

action with_record_item(l in Level)
    unit := units[l.next]
    tried := true

action with_field(l in Level)
    solo := Mixed(solo, 3, l.next).a
    tried := true

action with_number_field(l in Level)
    three := Mixed(solo, 3, l.next).b
    tried := true

action with_inner(l in Level)
    solo := (if l.next > l then unit else unit).a
    tried := true

action with_call(l in Level)
    solo := solo_at(l.next)
    tried := true

action with_number_call(l in Level)
    three := three_at(l.next)
    tried := true

action with_choice(l in Level)
    unit := (if l.next > l then unit else unit)
    tried := true

action with_equal(l in Level)
    require solo_at(l.next) == solo
    tried := true

action with_equal_number(l in Level)
    require three_at(l.next) == 3
    tried := true

action with_equal_record(l in Level)
    require (if l.next > l then unit else unit) == unit
    tried := true

action with_less(l in Level)
    require three_at(l.next) < 4
    tried := true

action with_sum(l in Level)
    three := three_at(l.next) + 0
    tried := true

action with_product(l in Level)
    require three_at(l.next) * 0 == 0
    tried := true

action with_key(l in Level)
    require flags[solo_at(l.next)]
    tried := true

action with_written_key(l in Level)
    flags[solo_at(l.next)] := true
    tried := true

action with_written_item(l in Level)
    solos[l] := solo_at(l.next)
    tried := true

action with_written_at(l in Level)
    solos[l.next] := solo
    tried := true

action with_written_field(l in Level)
    unit.a := solo_at(l.next)
    tried := true

action with_built(l in Level)
    unit := Unit(solo_at(l.next), three_at(l.next))
    tried := true

action with_member(l in Level)
    require solo_at(l.next) in {solo}
    tried := true

action with_set(l in Level)
    require {solo_at(l.next)} == {solo}
    tried := true

action with_map(l in Level)
    solos := [k in Level -> solo_at(l.next)]
    tried := true

action with_map_key(l in Level)
    solos := [k in Level -> solo_at(max(k, l.next))]
    tried := true

action with_sequence(l in Level)
    row := [solo_at(l.next)]
    tried := true

action with_named(l in Level)
    let s = solo_at(l.next)
    tried := true

action with_greatest(l in Level)
    solo := max s in Solo by l.next
    tried := true

action with_maximum(l in Level)
    three := max(three_at(l.next), 3)
    tried := true

action with_image(l in Level)
    require {solo_at(l.next) for k in Level} != {}
    tried := true

action with_count(l in Level)
    require size({s in Solo | l.next > l}) >= 0
    tried := true

action with_empty(l in Level)
    require {l.next} intersect {} == {}
    tried := true

action with_nothing(l in Level)
    require l.next not in {k in Level | false}
    tried := true

action with_all_solos(l in Level)
    require (if l.next > l then {solo} else {solo}) == {solo}
    tried := true

action with_same(l in Level)
    require (if l.next > l then true else true)
    tried := true

action with_unit_set(l in Level)
    require (if l.next > l then unit else unit) in {unit}
    tried := true

action with_whole_map(l in Level)
    solos := if l.next > l then solos else solos
    tried := true

action with_unit_key(l in Level)
    require marks[(if l.next > l then unit else unit)]
    tried := true

action with_of_map(l in Level)
    solo := [k in Level -> solo_at(l.next)][l]
    tried := true

reachable Tried
    tried

instance one
    Solo = 1
    Level = 2
