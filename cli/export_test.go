package cli

// What the tests of commands look at.
const ConfigVariable = configVariable
const DefaultConfig = defaultConfig
