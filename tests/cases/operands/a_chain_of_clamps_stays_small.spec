# A nested `min` or `max` names its operands, so copies of copies do not add up.
#
# command: check
# status Positive: holds
# states: 19
# engines: native
# command: prove
# status Positive: holds

spec Clamps
state wait: 0..40 = 1
define clamp(v in Int) = min(max(v, 1), 40)
action tune(delay in 0..3)
    let a = clamp(wait + delay)
    let b = clamp(a * 2)
    let c = clamp(b - delay)
    let d = clamp(c + 1)
    let e = clamp(d - 2)
    let f = clamp(e + delay)
    wait := clamp(f / 2)
invariant Positive
    wait >= 1
instance only
