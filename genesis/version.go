package genesis

import "carbonledger/state"

// NewestVersion is the protocol version that new networks start with.
const NewestVersion = state.ProtocolVersion
