// two-phase-commit: a bank with accounts on several nodes. A transfer commits on all participants or on none.
//
// n1 is the coordinator, and the other nodes store the accounts. Each transfer and each read is a transaction with a
// unique ID.
//
// 1. Prepare. n1 asks each participant to vote. Before it votes yes, a participant saves a prepare record and locks
//    the accounts, so that it can commit whatever happens next.
// 2. Decide. If all vote yes, n1 saves a commit record. This is the commit point. It then resends the decision until
//    every participant has acknowledged it.
//
// Only n1 decides. A participant that is in doubt keeps its locks and asks n1 repeatedly.
//
// n1 records only commits. If a participant asks about an unknown transaction, the answer is abort. This is presumed
// abort (Mohan, Lindsay and Obermarck, 1986).
package main

import (
	"fmt"
	"sort"

	"dlab"
)

const (
	accounts = 6
	start    = 10000

	retryMs = 100     // then a message is sent again
	votesMs = 800     // so long n1 waits for votes; then it aborts
	askMs   = 300     // so long a node waits for the decision; then it asks
	life    = 1000000 // so many numbers are there for one life of n1: none ever comes again
)

// changes says by how much each account changes; a read changes them by 0.
type changes map[int]int64

type prepare struct {
	Type    string  `json:"type"`
	Number  int64   `json:"number"`
	Changes changes `json:"changes"`
}

type vote struct {
	Type     string        `json:"type"`
	Yes      bool          `json:"yes"`
	Balances map[int]int64 `json:"balances"`
}

type decide struct {
	Type   string `json:"type"`
	Number int64  `json:"number"`
	Commit bool   `json:"commit"`
}

type phase int

const (
	voting phase = iota
	committed
	aborted
)

func (p phase) String() string { return [...]string{"voting", "committed", "aborted"}[p] }

// transaction is what n1 knows of it. What is exported goes to its disk.
type transaction struct {
	Number  int64
	Changes changes

	phase   phase
	request dlab.Message // the client's
	began   int64
	votes   map[string]vote
	missing map[string]bool // nodes that have not confirmed the decision
}

// keeper is what a node that keeps accounts has on its disk.
type keeper struct {
	Balance  map[int]int64
	Last     map[int]int64     // by account: the last transaction that had it
	Promised map[int64]changes // by transaction: these accounts are locked
}

type node struct {
	*dlab.Node

	number  int64          // n1's: of the last transaction
	waiting []*transaction // their accounts are not free
	active  []*transaction

	keeper keeper         // the others'
	asked  []dlab.Message // clients that wait for a locked account
}

func main() {
	n := &node{Node: dlab.New()}
	n.On("init", n.init)
	n.On("transfer", n.transfer)
	n.On("read", n.read)
	n.On("balance", n.balance)
	n.On("ask", n.ask)
	n.On("prepare", n.prepare)
	n.On("decide", n.decide)
	n.On("decide_ok", func(dlab.Message) {}) // of a decision that was sent without a callback
	n.Run()
}

func (n *node) init(m dlab.Message) {
	if n.ID == n.IDs[0] {
		n.wakeCoordinator()
	} else {
		n.wakeKeeper()
	}
}

// part is what a node keeps of some accounts.
func (n *node) part(name string, c changes) changes {
	part := changes{}
	for account, change := range c {
		if n.IDs[1+account%(len(n.IDs)-1)] == name {
			part[account] = change
		}
	}
	return part
}

// keepers are the nodes that have a part, in the order of their names.
func (n *node) keepers(c changes) (names []string) {
	for _, name := range n.IDs[1:] {
		if len(n.part(name, c)) > 0 {
			names = append(names, name)
		}
	}
	return names
}

// show fills a cell of the picture: what this node holds of a transfer.
func (n *node) show(number int64, c changes, text string) {
	cell := dlab.Cell{At: fmt.Sprintf("%d-%d", number/life, number%life), Text: text}
	if text == committed.String() || text == aborted.String() {
		cell.Tone, cell.Settled = text, true
	}
	for _, change := range c {
		if change != 0 { // no read
			n.Show("transaction", cell)
			return
		}
	}
}

// --- clients ask n1 ---

func (n *node) transfer(m dlab.Message) {
	var body struct {
		From, To *int
		Amount   int64
	}
	if m.Decode(&body) != nil || !isAccount(body.From) || !isAccount(body.To) || *body.From == *body.To || body.Amount < 1 {
		n.ReplyError(m, 12, "a transfer needs two accounts and a positive amount")
		return
	}
	n.begin(m, changes{*body.From: -body.Amount, *body.To: body.Amount})
}

func isAccount(number *int) bool {
	return number != nil && *number >= 0 && *number < accounts
}

func (n *node) read(m dlab.Message) {
	all := changes{}
	for account := 0; account < accounts; account++ {
		all[account] = 0
	}
	n.begin(m, all)
}

func (n *node) answer(t *transaction) {
	switch {
	case t.phase == aborted:
		n.ReplyError(t.request, 22, "insufficient funds")
	case t.request.Type == "transfer":
		n.Reply(t.request, dlab.Body{"type": "transfer_ok"})
	default:
		balances := make([]int64, accounts)
		for _, vote := range t.votes {
			for account, balance := range vote.Balances {
				balances[account] = balance
			}
		}
		n.Reply(t.request, dlab.Body{"type": "read_ok", "balances": balances})
	}
}

// --- n1, the coordinator ---

func (n *node) wakeCoordinator() {
	var lives int64
	n.Load("lives", &lives)
	n.Save("lives", lives+1)
	n.number = (lives + 1) * life
	n.Load("committed", &n.active)
	for _, t := range n.active {
		t.phase = committed
		n.tellAll(t)
	}
}

func (n *node) begin(request dlab.Message, c changes) {
	n.waiting = append(n.waiting, &transaction{Changes: c, request: request, votes: map[string]vote{}})
	n.beginWaiting()
}

// beginWaiting begins those whose accounts are free; the others wait, the older one first.
func (n *node) beginWaiting() {
	taken := map[int]bool{}
	take := func(t *transaction) (free bool) {
		free = true
		for account := range t.Changes {
			free = free && !taken[account]
			taken[account] = true
		}
		return free
	}
	for _, t := range n.active {
		take(t)
	}
	var still []*transaction
	for _, t := range n.waiting {
		if take(t) {
			n.askForVotes(t)
		} else {
			still = append(still, t)
		}
	}
	n.waiting = still
}

func (n *node) askForVotes(t *transaction) {
	n.number++
	t.Number, t.began = n.number, n.Now()
	n.active = append(n.active, t)
	n.show(t.Number, t.Changes, t.phase.String())
	for _, name := range n.keepers(t.Changes) {
		n.askVote(t, name)
	}
}

func (n *node) askVote(t *transaction, name string) {
	n.RPC(name, prepare{"prepare", t.Number, n.part(name, t.Changes)}, func(m dlab.Message) {
		var answer vote
		switch {
		case t.phase != voting:
		case m.Type == "prepare_ok" && m.Decode(&answer) == nil:
			t.votes[name] = answer
			n.countVotes(t)
		case n.Now() < t.began+votesMs:
			n.askVote(t, name)
		default:
			n.ReplyError(t.request, 11, "no vote arrived from "+name)
			n.end(t, aborted)
		}
	}, retryMs)
}

func (n *node) countVotes(t *transaction) {
	if len(t.votes) < len(n.keepers(t.Changes)) {
		return
	}
	end := committed
	for _, vote := range t.votes {
		if !vote.Yes {
			end = aborted
		}
	}
	n.end(t, end)
	n.answer(t)
}

func (n *node) end(t *transaction, end phase) {
	t.phase = end
	if end == committed {
		n.saveCommits() // now it has happened
	}
	n.tellAll(t)
}

func (n *node) tellAll(t *transaction) {
	n.show(t.Number, t.Changes, t.phase.String())
	t.missing = map[string]bool{}
	for _, name := range n.keepers(t.Changes) {
		t.missing[name] = true
		n.tell(t, name)
	}
}

func (n *node) saveCommits() {
	var commits []*transaction
	for _, t := range n.active {
		if t.phase == committed {
			commits = append(commits, t)
		}
	}
	n.Save("committed", commits)
}

func (n *node) tell(t *transaction, name string) {
	n.RPC(name, decide{"decide", t.Number, t.phase == committed}, func(m dlab.Message) {
		if m.Type != "decide_ok" {
			n.tell(t, name)
			return
		}
		delete(t.missing, name)
		if len(t.missing) == 0 {
			n.forget(t)
		}
	}, retryMs)
}

func (n *node) forget(t *transaction) {
	var rest []*transaction
	for _, other := range n.active {
		if other != t {
			rest = append(rest, other)
		}
	}
	n.active = rest // the disk forgets it with the next commit
	n.beginWaiting()
}

func (n *node) ask(m dlab.Message) {
	var question struct{ Number int64 }
	if m.Decode(&question) != nil {
		return
	}
	for _, t := range n.active {
		if t.Number == question.Number {
			return // it will be told
		}
	}
	n.Send(m.Src, decide{"decide", question.Number, false})
}

// --- the others, who keep the accounts ---

func (n *node) wakeKeeper() {
	n.keeper = keeper{map[int]int64{}, map[int]int64{}, map[int64]changes{}}
	for account := 0; account < accounts; account++ {
		n.keeper.Balance[account] = start // it is asked for its own ones only
	}
	n.Load("keeper", &n.keeper)
	if len(n.keeper.Promised) > 0 {
		n.Timer("ask", askMs, n.askAbout)
	}
}

func (n *node) prepare(m dlab.Message) {
	var p prepare
	if m.Decode(&p) != nil {
		return
	}
	_, yes := n.keeper.Promised[p.Number]
	if !yes && !n.isFree(p) {
		return // n1 asks again
	}
	if !yes && n.isCovered(p.Changes) {
		yes = true
		n.promise(p)
	}
	answer := vote{"prepare_ok", yes, map[int]int64{}}
	for account := range p.Changes {
		answer.Balances[account] = n.keeper.Balance[account]
	}
	n.show(p.Number, p.Changes, map[bool]string{true: "prepared", false: "voted no"}[yes])
	n.Reply(m, answer)
}

// isFree is false while another one has an account. It is false too when a younger one has had it: then this message is
// a late copy.
func (n *node) isFree(p prepare) bool {
	for account := range p.Changes {
		if n.keeper.Last[account] >= p.Number || n.isLocked(account) {
			return false
		}
	}
	return true
}

func (n *node) isLocked(account int) bool {
	for _, part := range n.keeper.Promised {
		if _, locked := part[account]; locked {
			return true
		}
	}
	return false
}

// balance answers when the account is free: while it is locked, another node may have done its part already.
func (n *node) balance(m dlab.Message) {
	var body struct{ Account *int }
	switch {
	case m.Decode(&body) != nil || body.Account == nil || len(n.part(n.ID, changes{*body.Account: 0})) == 0:
		n.ReplyError(m, 12, "this node does not store that account")
	case n.isLocked(*body.Account):
		n.asked = append(n.asked, m)
	default:
		n.Reply(m, dlab.Body{"type": "balance_ok", "balance": n.keeper.Balance[*body.Account]})
	}
}

func (n *node) isCovered(c changes) bool {
	for account, change := range c {
		if change < 0 && n.keeper.Balance[account] < -change {
			return false
		}
	}
	return true
}

func (n *node) promise(p prepare) {
	if len(n.keeper.Promised) == 0 {
		n.Timer("ask", askMs, n.askAbout)
	}
	n.keeper.Promised[p.Number] = p.Changes
	n.Save("keeper", n.keeper)
}

// askAbout asks for the decisions that are missing: who has promised may not decide.
func (n *node) askAbout() {
	var numbers []int64
	for number := range n.keeper.Promised {
		numbers = append(numbers, number)
	}
	sort.Slice(numbers, func(i, j int) bool { return numbers[i] < numbers[j] })
	for _, number := range numbers {
		n.Send(n.IDs[0], dlab.Body{"type": "ask", "number": number})
	}
	if len(numbers) > 0 {
		n.Timer("ask", askMs, n.askAbout)
	}
}

func (n *node) decide(m dlab.Message) {
	var d decide
	if m.Decode(&d) != nil {
		return
	}
	if part, promised := n.keeper.Promised[d.Number]; promised {
		for account, change := range part {
			n.keeper.Last[account] = d.Number
			if d.Commit {
				n.keeper.Balance[account] += change
			}
		}
		delete(n.keeper.Promised, d.Number)
		n.Save("keeper", n.keeper)
		n.show(d.Number, part, map[bool]string{true: "committed", false: "aborted"}[d.Commit])
	}
	n.Reply(m, dlab.Body{"type": "decide_ok"})
	asked := n.asked
	n.asked = nil
	for _, question := range asked {
		n.balance(question)
	}
}
