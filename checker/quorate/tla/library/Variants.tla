---- MODULE Variants ----
UNIT == "U_OF_UNIT"
Variant(tag, value) == tag :> value
VariantTag(variant) == CHOOSE tag \in DOMAIN variant : TRUE
VariantGetUnsafe(tag, variant) == variant[tag]
VariantGetOrElse(tag, variant, other) == IF tag \in DOMAIN variant THEN variant[tag] ELSE other
VariantFilter(tag, variants) == {variant[tag] : variant \in {each \in variants : tag \in DOMAIN each}}
====
