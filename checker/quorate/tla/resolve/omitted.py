"""The operators that TLC's library has, and `library/` lacks. They cannot be used, but can clash with other names."""

_NAMES = {
    "Apalache": "Gen Guess",
    "BagsExt": "MapThenFoldBag",
    "Bitwise": "And Or Xor Not NotR",
    "CSV": "CSVWrite CSVWriteRecord CSVRead CSVRecords",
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
    "Relation": """IsReflexiveUnder IsIrreflexiveUnder IsSymmetricUnder IsAntiSymmetricUnder IsAsymmetricUnder
        IsTransitiveUnder IsStrictlyPartiallyOrdered IsStrictlyPartiallyOrderedUnder IsPartiallyOrdered
        IsPartiallyOrderedUnder IsStrictlyTotallyOrdered IsStrictlyTotallyOrderedUnder IsTotallyOrdered
        IsTotallyOrderedUnder""",
    "SVG": """SVGElem Line Circle Rect Text Image Group Svg SVGDoc SVGElemToString NodeOfRingNetwork
        NodesOfDirectedMultiGraph PointOnLine SVGSerialize""",
    "SequencesExt": "Interleave IndexFirstSubSeq ReplaceSubSeqAt ReplaceFirstSubSeq ReplaceAllSubSeqs",
    "SequencesExtTheorems": """StrictPrefixesDetermineDef StrictSuffixesDetermineDef TailInductiveDefHypothesis
        TailInductiveDefConclusion FrontInductiveDefHypothesis FrontInductiveDefConclusion""",
    "ShiViz": "Host Clock _TETrace _TEPosition",
    "Statistics": "ChiSquare",
    "TLC": "JavaTime TLCGet TLCSet RandomElement Any",
    "TLCExt": """AssertError TLCGetOrDefault TLCGetAndSet Trace CounterExample ToTrace TLCModelValue TLCDefer
        PickSuccessor TLCFP TLCEvalDefinition""",
    "Toolbox": "_TETrace _TEPosition",
    "UndirectedGraphs": "UndirectedSubgraph Path SimplePath",
    "VectorClocks": "IsCausalOrder CausalOrder",
}


def omitted(module: str) -> list[str]:
    return _NAMES.get(module, "").split()
