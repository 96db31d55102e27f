package remedy

import (
	"fmt"
	"strings"

	"carbonledger/state"
	"carbonledger/state/rule"
)

// forParameter explains an unknown parameter that a later protocol version has. The rejection cannot say so itself,
// because it is hashed.
func forParameter(name string) (chinese, english string) {
	family, since := name[:strings.LastIndexByte(name, '.')+1], uint32(0)
	for _, p := range state.Parameters() {
		if p.Name == name {
			since = p.Since
			break
		}
		if strings.TrimRight(p.Name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == family {
			since = p.Since
		}
	}
	if operation, ok := strings.CutPrefix(name, rule.ParameterPersons); ok && rule.Named[operation] != nil {
		since = max(since, rule.Named[operation].Since)
	}
	if since <= 1 {
		return "", ""
	}
	return fmt.Sprintf("此参数自协议版本%d起可用：请在启用后以新的业务流水号重新签署；已启用的请核对名称", since),
		fmt.Sprintf("it needs protocol version %d: sign it again with a new reference once that is active, "+
			"or check the name if it already is", since)
}

// forValue says what a parameter takes.
func forValue(name string) (chinese, english string) {
	p := rule.ParametersByName[name]
	if p == nil || p.Default == "" {
		return "", ""
	}
	return "请参照默认值" + p.Default + "的格式，并核对取值范围", "use " + p.Takes() + "; the default is " + p.Default
}
