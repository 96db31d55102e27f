package form

import (
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
)

// checkboxes are the booleans that only add something to an action. Any other is a decision, and has no default.
var checkboxes = strings.Fields("OrRest Partial Refresh Adjusted AllTraders AmendBidding.LowFloor CloseFloor ToProvince Bids")

// answers name what true and false stand for, where "yes" and "no" would not.
var answers = map[string][2]page.Text{
	"Approved":           {text("批准", "Approve"), text("退回", "Refuse")},
	"Suspended":          {text("暂停交易", "Suspend trading"), text("恢复交易", "Resume trading")},
	"SetEnrolment.Ended": {text("移出名录", "End the enrolment"), text("列入名录", "Enrol the company")},
	"Upheld":             {text("支持复核申请", "Uphold the objection"), text("驳回复核申请", "Dismiss the objection")},
	"Negative":           {text("出具否定意见", "Give a negative opinion"), text("出具肯定意见", "Give a positive opinion")},
	"Returned":           {text("退回项目文件", "Return the file"), text("通过登记审核", "Pass the review")},
	"Withdrawal":         {text("出金", "Withdrawal"), text("入金", "Deposit")},
	"Revoked": {
		text("登记处理决定已撤销", "Record the decision as revoked"),
		text("登记处理决定已履行", "Record the decision as fulfilled"),
	},
}

// Answer returns the words for the value of a boolean field.
func Answer(message, field string, value bool) page.Text {
	both, ok := lookup(answers, message, field)
	if !ok {
		both = [2]page.Text{text("是", "Yes"), text("否", "No")}
	}
	if value {
		return both[0]
	}
	return both[1]
}

// decides reports whether leaving a field empty would choose one of its alternatives.
func (s *slot) decides() bool {
	t := s.value.Type()
	return t.Kind() == reflect.Bool && !s.is(checkboxes) || isEnum(t) && slices.Contains(enumValues(t), reflect.Zero(t).Interface())
}

// Undecided records that none of a decision's alternatives was chosen.
func (in *Input) Undecided(name string) {
	in.Fail(name, "请选择一项。", "Choose one of the options.")
}
