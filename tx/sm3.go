package tx

import _ "carbonledger/tx/internal/armsm3" // without it, SM2 crashes on some Arm processors
