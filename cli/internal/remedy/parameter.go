package remedy

import (
	"cmp"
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
	if rule.CappedVintage(name) != 0 {
		return "请填写不超过1万亿的整吨数，或填写none取消总量", "use whole tonnes up to 1,000,000,000,000, or none to remove the cap"
	}
	p := cmp.Or(rule.ParametersByName[name], rule.ParametersByName[name[:strings.LastIndexByte(name, '.')+1]])
	switch {
	case p == nil:
		return "", ""
	case p.TakesIn(1) != p.Takes():
		return "请核对取值；部分行业须待新的协议版本启用后方可使用", "use " + p.Takes() + "; an older network has fewer"
	case p.Default == "":
		return "请核对取值的格式和范围", "use " + p.Takes()
	}
	return "请参照默认值" + p.Default + "的格式，并核对取值范围", "use " + p.Takes() + "; the default is " + p.Default
}
