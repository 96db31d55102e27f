package compliance_test

import _ "carbonledger/state" // declares the records that the tests read
