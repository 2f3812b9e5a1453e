# An invalid network declaration.
spec Network

sort Node

message Ping from Node to Node

network wild
#       ^^^^ Q0405: `wild` is not a property of networks
#   help: use one of `lossy`, `fair lossy`, `fair lossy by kind`, `duplicating`, `reordering`, `fifo`, `breaking`, `synchronous`; TCP is `fifo, breaking`
