"""The names of the operators that only a direct check has."""

from enum import Enum

CACHED_BY_TLC = "TLCEval", "TLCCache"


class Effect(Enum):
    """Each value is the name of the operator."""

    ENVIRONMENT = "IOEnv"
    READ_JSON = "JsonDeserialize"
    READ_LOG = "ndJsonDeserialize"
    WRITE_JSON = "JsonSerialize"
    WRITE_LOG = "ndJsonSerialize"
    READ_BINARY = "IODeserialize"
    WRITE_BINARY = "IOSerialize"
    APPEND_CSV = "CSVWrite"
    TO_JSON = "ToJson"
    TO_JSON_ARRAY = "ToJsonArray"
    TO_JSON_OBJECT = "ToJsonObject"
    GET = "TLCGet"
    SET = "TLCSet"
    RANDOM_ELEMENT = "RandomElement"
    RANDOM_SUBSET = "RandomSubset"
    RANDOM_SUBSETS = "RandomSetOfSubsets"

    @property
    def arity(self) -> int:
        return _ARITIES.get(self, 1)


_ARITIES = {
    Effect.ENVIRONMENT: 0, Effect.WRITE_JSON: 2, Effect.WRITE_LOG: 2, Effect.SET: 2, Effect.RANDOM_SUBSET: 2,
    Effect.RANDOM_SUBSETS: 3, Effect.READ_BINARY: 2, Effect.WRITE_BINARY: 3, Effect.APPEND_CSV: 3,
}  # fmt: skip

EFFECTS = {effect.value: effect for effect in Effect}
RANDOM = frozenset({Effect.RANDOM_ELEMENT, Effect.RANDOM_SUBSET, Effect.RANDOM_SUBSETS})
REPEATABLE = frozenset({Effect.RANDOM_ELEMENT, Effect.RANDOM_SUBSET})
"""The operators of `draws`. The last argument of each is its set."""
READS = frozenset({Effect.READ_JSON, Effect.READ_LOG, Effect.READ_BINARY})
"""The first argument of each is the name of a file, on which alone the value depends."""
OUTPUT_SUFFIXES = {
    **dict.fromkeys((Effect.WRITE_JSON, Effect.WRITE_LOG), (".json", ".ndjson", ".jsonl")),
    Effect.WRITE_BINARY: (".bin", ".ser", ".vos"),
    Effect.APPEND_CSV: (".csv", ".tsv"),
}
"""The files that each operator may write."""
WRITES = frozenset({Effect.SET, *OUTPUT_SUFFIXES})
CONVERSIONS = (Effect.TO_JSON, Effect.TO_JSON_ARRAY, Effect.TO_JSON_OBJECT)
"""In the order of `JsonForm` in effects.h."""

SETTINGS_KEY = "config"
RECORD_KEYS = (SETTINGS_KEY, "stats")
"""The keys of `TLCGet` for records. TLC's have more fields than ours, so only a field has a value."""
