"""The operators that TLC's library has, and `library/` lacks.

They cannot be used, but can conflict with other names.
"""

import re
from functools import cache
from importlib.resources import files

_NAMES = {
    "Apalache": "Gen Guess",
    "BagsExt": "MapThenFoldBag",
    "Bitwise": "And Or Xor Not NotR",
    "CBOR": "ToCBOR FromCBOR CBORSerialize CBORDeserialize",
    "CSV": "CSVWrite CSVWriteRecord CSVRead CSVRecords",
    "DifferentialEquations": "Integrate",
    "DyadicRationals": "PrettyPrint",
    "GraphViz": "DotDiGraph",
    "Graphs": "DirectedSubgraph UndirectedSubgraph Path ConnectionsIn IsBipartiteWithPartitions",
    "HTML": """HTMLFill HTMLDocument HTMLClass HTMLAttribute HTMLDefaultStyle HTMLStyleSheet HTMLScriptFile HTMLScript
        HTMLLink HTMLHeader HTMLBody HTMLFrame HTMLGridContainer HTMLBox HTMLCircle HTMLText HTMLSVG HTMLSize
        HTMLNewLine HTMLFlexCenterAttributes HTMLJSLineElems HTMLJSLine HTMLJSLineDash HTMLJSKeyListener
        HTMLJSNavigationKey""",
    "IOUtils": """IOSerialize IODeserialize Serialize Deserialize IOExec IOEnvExec IOExecTemplate IOEnvExecTemplate
        IOEnv zeroPadN""",
    "Json": """ToJson ToJsonArray ToJsonObject JsonSerialize JsonDeserialize ndJsonSerialize ndJsonDeserialize
        ToJsonString ToJsonArrayString ToJsonObjectString""",
    "Randomization": "RandomSubset RandomSetOfSubsets TestRandomSetOfSubsets",
    "Reals": r"Real Infinity \slash",
    "SVG": """SVGElem Line Circle Rect Text Image Group Svg SVGDoc SVGElemToString NodeOfRingNetwork
        NodesOfDirectedMultiGraph PointOnLine SVGSerialize""",
    "SequencesExt": "Interleave IndexFirstSubSeq ReplaceSubSeqAt ReplaceFirstSubSeq ReplaceAllSubSeqs",
    "SequencesExtTheorems": """StrictPrefixesDetermineDef StrictSuffixesDetermineDef TailInductiveDefHypothesis
        TailInductiveDefConclusion FrontInductiveDefHypothesis FrontInductiveDefConclusion""",
    "ShiViz": "Host Clock _TETrace _TEPosition",
    "Statistics": "ChiSquare",
    "TLC": "JavaTime TLCGet TLCSet RandomElement Any",
    "TLCExt": """AssertError TLCGetOrDefault TLCGetAndSet CounterExample ToTrace TLCModelValue TLCDefer
        PickSuccessor TLCFP TLCEvalDefinition""",
    "Toolbox": "_TETrace _TEPosition",
    "UndirectedGraphs": "UndirectedSubgraph Path SimplePath",
    "VectorClocks": "IsCausalOrder CausalOrder",
}


@cache
def omitted_operators(module: str) -> tuple[str, ...]:
    """Return the operators of one of TLC's modules that `library/` does not define."""
    file = files("quorate.tla") / "library" / f"{module}.tla"
    text = file.read_text(encoding="utf-8") if file.is_file() else ""
    defined = re.findall(r"^(\w+)(?:\(.*\))? ==", text, re.MULTILINE)
    return tuple(name for name in _NAMES.get(module, "").split() if name not in defined)
