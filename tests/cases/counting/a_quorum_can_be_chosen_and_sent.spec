# A quorum can be chosen and sent.
#
# command: prove
# assurance: proved
# status Meet: holds
# status Large: holds

spec Certificates
sort Node
message Certificate(signers: Set[Node])
network duplicating, reordering
action certify(q in Set[Node])
    require size(q) > size(Node) / 2
    send Certificate(q)
invariant Meet
    forall m, n in sent Certificate: m.signers intersect n.signers != {}
lemma Large
    forall m in sent Certificate: 2 * size(m.signers) > size(Node)
