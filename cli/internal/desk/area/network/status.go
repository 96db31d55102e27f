package network

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/health"
	"carbonledger/cli/status"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
	"carbonledger/tx/proof"
)

// nodeReport is one node's answer about itself and its peers.
type nodeReport struct {
	address string
	status  *api.StatusResponse
	err     error
}

// backupReport is how many entries of the log a backup has.
type backupReport struct {
	name string
	size uint64
	err  error
}

// survey asks all nodes and backups at once. It leaves part of the visit's time for the page, which matters most when
// some do not answer.
func survey(v *core.Visit) ([]nodeReport, []backupReport) {
	config := v.Config
	ctx, cancel := context.WithTimeout(v.Request.Context(), config.Timeout/3)
	defer cancel()
	nodes, backups := make([]nodeReport, len(config.Client.Addresses)), make([]backupReport, len(config.Backups))
	var all sync.WaitGroup
	for i, address := range config.Client.Addresses {
		all.Go(func() {
			one := config.Client
			one.Addresses = []string{address}
			n := nodeReport{address: address}
			n.status, n.err = status.Of(api.WithProbe(ctx), one)
			if n.err == nil && !bytes.Equal(n.status.Head.Chain.GenesisHash, config.Founding.Hash[:]) {
				n.err = core.ErrOtherNetwork
			}
			nodes[i] = n
		})
	}
	for i, b := range config.Backups {
		all.Go(func() {
			backups[i].name = b.Name()
			backups[i].size, backups[i].err = checkpointSize(ctx, b)
		})
	}
	all.Wait()
	return nodes, backups
}

// checkpointSize reads the second line of a backup's checkpoint. It verifies nothing: that is what a drill does.
func checkpointSize(ctx context.Context, b core.Backup) (uint64, error) {
	note, err := b.Get(ctx, proof.CheckpointPath)
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(note), "\n")
	line, _, _ := strings.Cut(rest, "\n")
	size, err := strconv.ParseUint(line, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s is not a checkpoint", proof.CheckpointPath)
	}
	return size, nil
}

func showStatus(v *core.Visit) *page.Page {
	nodes, backups := survey(v)
	var newest *api.StatusResponse
	var answers []*api.StatusResponse
	var silent []string
	for _, n := range nodes {
		if n.err != nil || !n.status.Serving {
			silent = append(silent, n.address)
		}
		if n.err != nil {
			continue
		}
		answers = append(answers, n.status)
		if status.KnowsMore(n.status, newest) {
			newest = n.status
		}
	}
	network := health.Assess(answers, silent)
	alarms := &page.Tasks{Title: v.T("告警", "Alarms"), Empty: v.T("没有告警。", "There are no alarms."),
		Items: alarmTasks(v, nodes, backups, newest, network)}
	live := &page.Live{ID: "network"}
	switch {
	case newest == nil:
		live.Blocks = []page.Block{&page.Message{Tone: page.Bad, Title: v.T("没有节点应答。", "No node answers.")}, alarms}
	case newest.Node == "":
		live.Blocks = []page.Block{&page.Message{Tone: page.Bad,
			Title: v.T("此密钥无权查看网络详情。", "This key may not see the network's details.")}, alarms}
	default:
		v.Head = newest.Head
		live.Blocks = []page.Block{
			safetyMessage(v, network), alarms, sitesTable(v, newest, network), validatorsTable(v, newest),
			backupsTable(v, nodes, backups, newest), drillsTable(v, newest),
		}
	}
	p := &page.Page{Title: v.T("网络运行", "Network"), Refresh: page.Periodically}
	if v.Is(core.Validator) { // this is its home page
		signing.AddPracticeTask(v, p)
	}
	p.Add(live, actionButtons(v))
	return p
}

func actionButtons(v *core.Visit) (buttons page.Buttons) {
	for _, operation := range []string{"SetValidator", "RemoveValidator", "SetProtocolVersion", "SetLogKey"} {
		if v.MayAsk(operation) {
			buttons = append(buttons, v.ActionLink(operation))
		}
	}
	if v.Is(recoverySigners...) {
		buttons = append(buttons, recoveryPlanLink(v))
	}
	return buttons
}

// safetyMessage says whether the ledger runs, and what may fail now.
func safetyMessage(v *core.Visit, n health.Network) *page.Message {
	m := &page.Message{Tone: page.Bad}
	switch {
	case !n.Ready:
		m.Title = v.T("账本已停止受理：没有就绪的节点。", "The ledger has stopped: no node is ready.")
	case warning.Has(n.Warnings, warning.KindNoReceipts):
		m.Title = v.T("交易目前得不到带证明的回执。", "Payments get no proven receipt now.")
	case len(n.Critical) > 0:
		m.Title = v.T("再有一处故障，账本就会停止：%v不能再出故障。",
			"One more loss would stop the ledger: %v must not fail now.", strings.Join(n.Critical, v.T("、", " or ")))
	case n.Check(health.Exempt(nil, false)) != nil:
		m.Title = v.T("请先处理告警，再停止任何站点。", "Do not stop a site before you have dealt with the alarms.")
	default:
		m.Tone = page.Good
		m.Title = v.T("任一站点故障，账本都能继续运行。", "Any one site may fail now without stopping the ledger.")
	}
	return m
}

// alarmTitles has the titles of the warnings that are about one validator or site.
var alarmTitles = map[string]page.Text{
	warning.KindNotReady:    {ZH: "%v未就绪", EN: "%v is not ready"},
	warning.KindRemoved:     {ZH: "%v已被移除", EN: "%v was removed"},
	warning.KindUnreachable: {ZH: "%v无法连接", EN: "%v is unreachable"},
	warning.KindNoReceipts:  {ZH: "%v不出具回执或证明", EN: "%v issues no receipts or proofs"},
	warning.KindLogKey:      {ZH: "%v缺少日志密钥", EN: "%v lacks the log key"},
	warning.KindLog:         {ZH: "%v的日志发布异常", EN: "%v has a problem with the log"},
	warning.KindRepaired:    {ZH: "%v修复了损坏的记录，请更换磁盘", EN: "%v repaired corrupt records: replace its disk"},
	warning.KindDiffer:      {ZH: "%v的状态与其他节点不一致", EN: "The state of %v differs from that of others"},
	warning.KindBackup:      {ZH: "%v发现备份未及时更新", EN: "%v finds that the backup is not current"},
	warning.KindOneEntrance: {ZH: "客户端只能通过%v访问", EN: "Clients reach the network only at %v"},
	warning.KindArchive:     {ZH: "%v无法使用其归档", EN: "%v cannot use its archive"},
}

// alarmTasks lists the problems that need an operator. Their details come from the nodes, in English.
func alarmTasks(v *core.Visit, nodes []nodeReport, backups []backupReport, newest *api.StatusResponse,
	n health.Network) (all []page.Task) {
	add := func(detail, zh, en string, values ...any) {
		all = append(all, page.Task{Text: v.T(zh, en, values...), Detail: detail,
			Status: v.T("告警", "Alarm"), Tone: page.Bad})
	}
	for _, n := range nodes {
		if n.err != nil {
			detail := exit.FirstLine(n.err)
			if api.IsUnavailable(n.err) {
				detail = v.T("请检查该节点的供电、网络和进程。技术信息：%v",
					"Check its power, network and process. Technical detail: %v", detail)
			}
			add(detail, "%v没有应答", "%v does not answer", n.address)
		}
	}
	for _, b := range backups {
		if b.err != nil {
			add(exit.FirstLine(b.err), "无法读取备份%v", "The backup %v cannot be read", b.name)
		}
	}
	for _, w := range n.Warnings {
		if title, ok := alarmTitles[w.Kind]; ok {
			add(w.String(), title.ZH, title.EN, w.Subject)
		} else {
			add(w.String(), "运行预警", "Warning of a foreseeable stop")
		}
	}
	for _, d := range newest.GetDrills() {
		if d.Overdue {
			add("", "演练已逾期：%v", "A drill is overdue: %v", v.Term(d.Kind))
		}
	}
	return all
}

// members returns the reporting node and its peers, sorted by site and name.
func members(s *api.StatusResponse) []api.PeerStatus {
	self := api.PeerStatus{Name: s.Node, Site: s.Site, Voter: s.Voter, Reachable: true, Agrees: true, Height: s.Head.Height}
	all := append(slices.DeleteFunc(slices.Clone(s.Peers), func(p api.PeerStatus) bool { return p.Name == s.Node }), self)
	slices.SortFunc(all, func(a, b api.PeerStatus) int {
		return cmp.Or(cmp.Compare(a.Site, b.Site), cmp.Compare(a.Name, b.Name))
	})
	return all
}

func sitesTable(v *core.Visit, s *api.StatusResponse, n health.Network) *page.Table {
	t := v.Table(text("站点", "Sites"),
		text("站点|若此站点故障|在线投票节点|投票节点", "Site|If it fails|Voters up|Voters"))
	for all := members(s); len(all) > 0; {
		site, up, voters := all[0].Site, 0, 0
		for ; len(all) > 0 && all[0].Site == site; all = all[1:] {
			if all[0].Voter {
				voters++
				if all[0].Reachable {
					up++
				}
			}
		}
		outcome := page.Cell{Text: page.None}
		if slices.Contains(n.Critical, site) {
			outcome = page.Tag(v.T("账本停止", "The ledger stops"), page.Bad)
		} else if slices.Contains(n.Survivable, site) {
			outcome = page.Tag(v.T("账本继续运行", "The ledger goes on"), page.Good)
		}
		t.Row(site, outcome, up, voters)
	}
	return t
}

func validatorsTable(v *core.Visit, s *api.StatusResponse) *page.Table {
	t := v.Table(text("验证节点", "Validators"),
		text("节点|状态|落后区块数|高度|站点|角色", "Validator|Status|Blocks behind|Height|Site|Role"))
	for _, p := range members(s) {
		state, lag, role := page.Tag(v.T("在线", "Up"), page.Good), any(p.Lag), v.T("不投票", "Non-voter")
		if !p.Reachable {
			state, lag = page.Tag(v.T("无法连接", "Unreachable"), page.Bad), nil
		}
		if p.Name == s.Leader {
			role = v.T("领导节点", "Leader")
		} else if p.Voter {
			role = v.T("投票", "Voter")
		}
		t.Row(p.Name, state, lag, p.Height, p.Site, role)
	}
	return t
}

func backupsTable(v *core.Visit, nodes []nodeReport, backups []backupReport, newest *api.StatusResponse) *page.Table {
	t := v.Table(text("备份", "Backups"), text("位置|落后条数|日志条数|说明", "Location|Entries behind|Entries|Note"))
	t.Empty = v.T("未指定备份。启动工作台时可用--backup指定。",
		"No backup is named. Start the desk with --backup to watch one.")
	for _, b := range backups {
		if b.err != nil {
			t.Row(b.name, nil, nil, page.Tag(v.T("无法读取", "Cannot be read"), page.Bad))
		} else {
			t.Row(b.name, max(newest.Log.Size_, b.size)-b.size, b.size, "")
		}
	}
	for _, n := range nodes {
		if n.err == nil && n.status.Log.Archive != "" {
			t.Row(n.status.Log.Archive, nil, nil, v.T("%v已将前%v条日志移至此处", "%v relies on it for the first %v entries",
				n.status.Node, n.status.Log.EntriesFrom))
		}
	}
	return t
}

func drillsTable(v *core.Visit, s *api.StatusResponse) *page.Table {
	t := v.Table(text("恢复演练", "Recovery drills"),
		text("演练|下次期限|上次|中断（毫秒）|丢失记录", "Drill|Due|Last|Outage (ms)|Records lost"))
	for _, d := range s.Drills {
		name, due := v.Label(d.Kind), page.Cell{Text: page.None}
		if d.Due != 0 {
			due = v.DueCell(d.Due.Day())
		}
		if last := d.Last; last != nil {
			t.Row(name, due, last.Drill.Ended.Day(), last.Drill.RTOMillis, last.Drill.RPORecords)
		} else {
			t.Row(name, due, v.T("从未演练", "Never"), nil, nil)
		}
	}
	return t
}
